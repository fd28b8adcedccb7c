/**
 * Runs groups on a node. The host connects the three layers: it sends frames over a transport, orders them with a
 * protocol, and applies the log to the models. It also handles joins, failure detection, storage and stack changes,
 * each in a subpackage.
 *
 * <p>Read {@link org.consort.host.ConsortNode} first: it is the entry point. {@link org.consort.host.HostedGroup} is
 * the group that users hold, and {@link org.consort.host.member.LocalMember} is one incarnation of its member.
 * {@code docs/internals/host.md} describes the structure.
 */
@NullMarked
package org.consort.host;

import org.jspecify.annotations.NullMarked;
