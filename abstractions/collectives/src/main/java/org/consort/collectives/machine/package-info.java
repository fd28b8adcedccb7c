/**
 * The model for collective operations.
 *
 * <p>Read {@code CommunicatorState} first: it is the replicated state, and decides whether an operation completes or
 * fails. {@code Participant} is one member's side, and {@code RingTransfer} moves large data with direct messages.
 * {@code Command} describes the log entries. ADR 52 explains the design.
 */
@NullMarked
package org.consort.collectives.machine;

import org.jspecify.annotations.NullMarked;
