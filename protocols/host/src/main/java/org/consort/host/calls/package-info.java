/**
 * Slows down callers that are faster than the group. The parts below this package, including the models, never block:
 * they refuse a call that they have no room for. This package makes the caller wait, and repeats the call.
 *
 * <p>Read {@link org.consort.host.calls.WaitForRoom} first. Everything here runs on the callers' threads.
 */
@NullMarked
package org.consort.host.calls;

import org.jspecify.annotations.NullMarked;
