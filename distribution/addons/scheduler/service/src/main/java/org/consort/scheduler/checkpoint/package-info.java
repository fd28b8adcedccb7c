/**
 * Packs the directories of jobs into archives (inputs, checkpoints and results), stores the archives, and copies them
 * between members. This package does not depend on the database.
 *
 * <p>Read {@link org.consort.scheduler.checkpoint.CheckpointStore} first. The methods block, so they must not run on a
 * group's threads.
 */
@NullMarked
package org.consort.scheduler.checkpoint;

import org.jspecify.annotations.NullMarked;
