/**
 * The parts that custom protocols have in common: view changes, flow control and delivery.
 *
 * <p>Read {@link org.consort.views.AbstractProtocol} first. A protocol whose members hold something other than a prefix
 * of one sequence uses {@link org.consort.views.ViewAgreement} directly, and implements
 * {@link org.consort.views.BlockOrdering}.
 *
 * <p>Everything runs on the group's thread. The bundle of a protocol contains a copy of this package
 * ({@code -conditionalpackage: org.consort.views}), so its frames change only when that bundle is updated.
 *
 * <p>Source: Lamport, "The Part-Time Parliament" (1998): one instance of single-decree Paxos for each view.
 */
@NullMarked
package org.consort.views;

import org.jspecify.annotations.NullMarked;
