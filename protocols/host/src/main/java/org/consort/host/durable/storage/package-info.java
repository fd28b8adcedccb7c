/**
 * Writes a group's log to disk and reads it back: batches of records in segment files, plus snapshots. The last view is
 * stored here, too. Batches are filled on the group's thread, and written on executors that may block.
 *
 * <p>Read {@link org.consort.host.durable.storage.LogStorage} first.
 * {@link org.consort.host.durable.storage.RecordBatch} has the format, and
 * {@link org.consort.host.durable.storage.LogFiles} reads it after a restart.
 */
@NullMarked
package org.consort.host.durable.storage;

import org.jspecify.annotations.NullMarked;
