/**
 * The state machine of peer-to-peer control. Its deterministic part applies the log on the group's thread. User code
 * runs on worker threads, in the order that the log determines.
 *
 * <p>Read {@link org.consort.control.machine.ControlStateMachine} first; its class comment says which part belongs to
 * which thread.
 */
@NullMarked
package org.consort.control.machine;

import org.jspecify.annotations.NullMarked;
