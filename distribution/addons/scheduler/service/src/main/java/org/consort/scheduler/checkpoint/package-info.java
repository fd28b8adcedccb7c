/**
 * The directories of jobs, as input, checkpoints and results: packs them, stores them, and copies them between members.
 * Independent of the database.
 *
 * <p>Read {@link org.consort.scheduler.checkpoint.CheckpointStore} first. The methods block, so they must not run on a
 * group's threads.
 */
@NullMarked
package org.consort.scheduler.checkpoint;

import org.jspecify.annotations.NullMarked;
