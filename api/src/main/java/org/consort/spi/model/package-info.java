/**
 * The SPI for models. A {@link org.consort.spi.model.StateMachine} is a deterministic state machine over the log, and a
 * {@link org.consort.spi.model.Model} provides the API object for users. Consort's own models use the same SPI.
 *
 * <p>Start with {@link org.consort.spi.model.StateMachine}. Test an implementation with the contract suite
 * {@code org.consort.testkit.abstraction.AbstractionContract}.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.spi.model;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
