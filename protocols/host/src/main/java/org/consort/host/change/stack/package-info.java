/**
 * Changes the protocol or the transport of a running group, by a vote or by force, and the voters of a durable one.
 *
 * <p>Read {@link org.consort.host.change.stack.StackChange} first.
 */
@NullMarked
package org.consort.host.change.stack;

import org.jspecify.annotations.NullMarked;
