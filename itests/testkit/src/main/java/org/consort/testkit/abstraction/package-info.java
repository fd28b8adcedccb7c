/**
 * The contract test suite for {@link org.consort.spi.model.StateMachine}. Extend
 * {@link org.consort.testkit.abstraction.AbstractionContract}, provide the factory and the payloads, and run it with
 * JUnit.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.testkit.abstraction;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
