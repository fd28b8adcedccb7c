/**
 * Equilibrium agreement: members exchange their values outside the log until they agree, and then record in the log that they do. For values that
 * change often and are agreed on rarely.
 *
 * <p>Read {@link org.consort.equilibrium.Equilibrium} first, then {@link org.consort.equilibrium.AgreementKind}. Listeners are called on the group's callback
 * thread, and a {@link org.consort.equilibrium.MoveFunction} on the group's thread.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.equilibrium;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
