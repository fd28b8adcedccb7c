/**
 * The SPI for protocols. A {@link org.consort.spi.protocol.Protocol} is a deterministic state machine that makes the
 * members of a group agree on one order.
 *
 * <p>Start with {@link org.consort.spi.protocol.Protocol}. Test an implementation with the contract suite
 * {@code org.consort.testkit.protocol.ProtocolContract} and the simulator. Only a protocol with a log on disk needs
 * {@link org.consort.spi.protocol.DurableProtocol}.
 */
@Export
@Version("0.2.1")
@NullMarked
package org.consort.spi.protocol;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
