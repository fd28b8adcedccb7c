/**
 * Everyday distributed objects: locks, leader election, counters, maps, queues and more. They are clients of the
 * group's {@linkplain org.consort.database.Database database}, and have no state machine of their own.
 *
 * <p>Each class has a method {@code of(group, name, ...)}. Objects of the same class, group and name share their state,
 * on one member or on many. Creating an object sends no message. Names have 1 to 256 bytes of UTF-8, without the
 * character NUL. No argument may be null.
 *
 * <p><b>Threads.</b> All objects are thread-safe. Methods that ask the group and return no future block, so they throw
 * {@link IllegalStateException} in a callback of a group. The listeners in this package share a pool of threads, and
 * may block. All these threads are daemons.
 *
 * <p><b>Errors.</b> A method waits while the node joins or rejoins, and while the group is busy or blocked. If it has
 * no timeout and does not wait for another caller, it gives up when a request takes 30 seconds, and an interrupt does
 * not end it. It then throws {@link org.consort.NotExecutedException} if it had no effect, or else
 * {@link org.consort.OutcomeUnknownException}. A write also throws the latter if its member is excluded meanwhile.
 * {@link org.consort.RejectedException} reports that a limit of the database is reached. After the node has left the
 * group, requests throw {@link org.consort.NotExecutedException}.
 *
 * <p><b>Asynchronous writes.</b> Methods whose names end in {@code Async} encode their arguments, and return a future.
 * The asynchronous writes of this node to one key of a map, or to one counter, take effect in the order of the calls.
 * Writes to different keys may overtake each other, and share entries of the log. Each succeeds or fails by itself,
 * with the exceptions of a blocking write. A read or a blocking write is ordered after an asynchronous write only if
 * its future has completed, and closing the node does not wait for that. Cancelling a future does not withdraw the
 * write. Futures complete on a pool of threads, in any order. Their stages may block. Other futures of this JVM then
 * wait up to a quarter of a second for another thread, and longer if all 64 threads are busy: give slow stages an
 * executor of their own. If the unfinished writes take 16 MiB, a call waits for room. After 30 seconds, or at once in a
 * callback of a group, its future fails with {@link org.consort.Outcome.Reason#BUSY}.
 *
 * <p><b>Timeouts.</b> A method with a timeout reports an unreachable group as a timeout. It gives the group up to one
 * second for the first answer, even if the timeout is shorter.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.objects;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
