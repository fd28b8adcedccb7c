/**
 * Runs commands as processes of this machine: isolates them, sets their limits, captures their output, and pauses and
 * ends them with all processes that they have started. This package does not depend on groups.
 *
 * <p>Read {@link org.consort.scheduler.process.CommandProcess} first.
 */
@NullMarked
package org.consort.scheduler.process;

import org.jspecify.annotations.NullMarked;
