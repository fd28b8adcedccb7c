/**
 * Runs commands as processes of this machine: contains them, sets their limits, captures their output, and pauses and
 * ends them with all processes that they have started. Independent of groups.
 *
 * <p>Read {@link org.consort.scheduler.process.CommandProcess} first.
 */
@NullMarked
package org.consort.scheduler.process;

import org.jspecify.annotations.NullMarked;
