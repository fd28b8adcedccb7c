/**
 * Takes backups, bootstraps a group from one, rescues state that a node gives up, and reads logs without a running
 * node.
 *
 * <p>Read {@link org.consort.host.durable.backup.SavedState} first. See {@code docs/operations/backup.md}.
 */
@NullMarked
package org.consort.host.durable.backup;

import org.jspecify.annotations.NullMarked;
