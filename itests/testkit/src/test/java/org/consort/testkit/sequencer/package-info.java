/**
 * A small, correct protocol with optional planted bugs, which proves that the test kit accepts correct protocols and
 * catches faulty protocols. One sequencer orders the blocks, all members acknowledge them, and views change by
 * single-decree Paxos (Lamport) among the members of the previous view.
 */
@NullMarked
package org.consort.testkit.sequencer;

import org.jspecify.annotations.NullMarked;
