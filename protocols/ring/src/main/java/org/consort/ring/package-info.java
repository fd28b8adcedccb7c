/**
 * The ring protocol: total order broadcast on a pipelined ring with a sequencer, in which each payload crosses each
 * link once. The members agree on views with Paxos.
 *
 * <p>Read {@link org.consort.ring.RingProtocol} first, and {@code docs/internals/ring.md} for the design. Everything
 * runs on the group's thread.
 *
 * <p>Sources: Guerraoui, Kostić, Levy, Quéma, "A High Throughput Atomic Storage Algorithm" and FSR (2006); LCR (2010);
 * Totem (1995).
 */
@NullMarked
package org.consort.ring;

import org.jspecify.annotations.NullMarked;
