/**
 * Restarts a node from its log on disk, and a group in memory from the copies that remain in memory.
 *
 * <p>Read {@link org.consort.host.recovery.GroupRecovery} first.
 */
@NullMarked
package org.consort.host.recovery;

import org.jspecify.annotations.NullMarked;
