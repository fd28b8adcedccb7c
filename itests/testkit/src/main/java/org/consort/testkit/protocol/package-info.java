/**
 * The contract test suite for {@link org.consort.spi.protocol.Protocol}. Extend
 * {@link org.consort.testkit.protocol.ProtocolContract}, provide the factory, and run it with JUnit.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.testkit.protocol;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
