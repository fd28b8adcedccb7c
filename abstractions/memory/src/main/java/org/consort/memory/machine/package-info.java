/**
 * The state machine of the distributed shared memory. It applies the log on the group's thread, and writes bytes that
 * any thread can read without a lock.
 *
 * <p>Read {@link org.consort.memory.machine.MemoryStateMachine} first, then
 * {@link org.consort.memory.machine.RegionBytes}.
 */
@NullMarked
package org.consort.memory.machine;

import org.jspecify.annotations.NullMarked;
