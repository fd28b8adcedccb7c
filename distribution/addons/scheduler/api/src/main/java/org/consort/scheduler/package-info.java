/**
 * A job scheduler that survives crashes of its members: commands are submitted at any member, run at one member, and
 * the result of each command is recorded once.
 *
 * <p>Start with {@link org.consort.scheduler.Scheduler}. All types in this package may be used from any thread.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.scheduler;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
