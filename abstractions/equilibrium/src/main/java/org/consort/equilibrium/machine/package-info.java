/**
 * The state machine of equilibrium agreement. For each agreement it has the replicated state
 * ({@link org.consort.equilibrium.machine.AgreementLog}), the messages that members exchange outside the log
 * ({@link org.consort.equilibrium.machine.GossipExchange}), and the logic that decides when to send them
 * ({@link org.consort.equilibrium.machine.AgreementState}).
 *
 * <p>Read {@link org.consort.equilibrium.machine.AgreementState} first.
 */
@NullMarked
package org.consort.equilibrium.machine;

import org.jspecify.annotations.NullMarked;
