/**
 * The SPI for data replication algorithms, which keep the objects of a replicated service consistent. Consort's own
 * algorithms, {@code active} and {@code hot-standby}, use the same SPI.
 *
 * <p>Start with {@link org.consort.spi.replication.Replication}: a deterministic state machine over the log entries of
 * one service. The host decides which members replicate the service, transfers its state, and answers the callers.
 *
 * <p>This package is {@linkplain org.consort.Provisional provisional}.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.spi.replication;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
