/**
 * The part that all transports have in common: when to dial which member, which links a group has, what proves a crash,
 * how to say goodbye, and the thread that runs all of this. Each transport implements how to dial
 * ({@link org.consort.links.DialAttempt}), and its own links ({@link org.consort.links.OutboundLink},
 * {@link org.consort.links.InboundLink}).
 *
 * <p>Read {@link org.consort.links.GroupChannel} first. Classes that do not mention threads belong to the event loop of
 * their group.
 */
@NullMarked
package org.consort.links;

import org.jspecify.annotations.NullMarked;
