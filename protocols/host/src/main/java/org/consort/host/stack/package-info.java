/**
 * Changes the protocol or the transport of a running group, by a vote or by force.
 *
 * <p>Read {@link org.consort.host.stack.StackChange} first.
 */
@NullMarked
package org.consort.host.stack;

import org.jspecify.annotations.NullMarked;
