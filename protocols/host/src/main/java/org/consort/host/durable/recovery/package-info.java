/**
 * Restarts a node from its log on disk.
 *
 * <p>Read {@link org.consort.host.durable.recovery.GroupRecovery} first.
 */
@NullMarked
package org.consort.host.durable.recovery;

import org.jspecify.annotations.NullMarked;
