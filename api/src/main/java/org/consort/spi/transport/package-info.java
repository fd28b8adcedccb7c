/**
 * The SPI for transports. A {@link org.consort.spi.transport.Transport} moves frames between members. Loss is normal
 * and never an exception.
 *
 * <p>Start with {@link org.consort.spi.transport.Channel}. Test an implementation with the contract suite
 * {@code org.consort.testkit.transport.TransportContract}.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.spi.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
