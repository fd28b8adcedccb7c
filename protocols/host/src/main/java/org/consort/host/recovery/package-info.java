/**
 * Restarts a group that has stopped: from the logs on disk, or from the copies that remain in memory.
 *
 * <p>Read {@link org.consort.host.recovery.GroupRecovery} first.
 */
@NullMarked
package org.consort.host.recovery;

import org.jspecify.annotations.NullMarked;
