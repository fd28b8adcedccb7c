/**
 * The logic that all transports have in common: dialling and reconnecting, keeping track of a group's links, detecting
 * crashes, closing links gracefully with goodbye messages, and the thread that runs all of this. Each transport
 * implements how to dial ({@link org.consort.links.DialAttempt}), and its own links
 * ({@link org.consort.links.OutboundLink}, {@link org.consort.links.InboundLink}).
 *
 * <p>Read {@link org.consort.links.GroupChannel} first. Classes that do not mention threads must be used only on the
 * event loop of their group.
 */
@NullMarked
@Provisional
package org.consort.links;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
