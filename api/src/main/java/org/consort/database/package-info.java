/**
 * The locked state database: a replicated key-value store with tables, transactions, watches, and locks with fencing
 * tokens. All writes are ordered by the group's log, which makes them strictly serializable.
 *
 * <p>Start with {@link org.consort.database.Database}. All types here may be used from any thread; callbacks run on the
 * group's callback thread, except for the body of a transaction, which runs on a worker thread.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.database;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
