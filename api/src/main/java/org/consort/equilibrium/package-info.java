/**
 * Equilibrium agreement: members exchange their values outside the log until they agree, and then record the agreement
 * in the log. Use it for values that change often but rarely need to be final.
 *
 * <p>Start with {@link org.consort.equilibrium.Equilibrium}, then {@link org.consort.equilibrium.AgreementKind}.
 * Listeners are called on the group's callback thread, and a {@link org.consort.equilibrium.MoveFunction} on the
 * group's thread.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.equilibrium;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
