/**
 * Everyday distributed objects: locks, leader election, counters, maps, queues and more. They are clients of the
 * group's {@linkplain org.consort.database.Database database}, and have no state machine of their own.
 *
 * <p>Each class has a method {@code of(group, name, ...)}. Objects of the same class, group and name share their state,
 * on one member or on many. Creating an object sends no message. Names have 1 to 256 bytes of UTF-8, without the
 * character NUL. No argument may be null.
 *
 * <p><b>Fencing.</b> While a thread holds a lock or runs a leader's task, its writes to the objects of that group take
 * effect only if the {@link org.consort.objects.Grant} is still valid. Otherwise they throw
 * {@link org.consort.RejectedException} with {@link org.consort.database.DatabaseError#STALE_TOKEN}. So no write of one
 * holder is ordered after the grant to the next. The views {@code unfenced()} turn this off. Other writes throw
 * {@link IllegalStateException} if the thread holds more than 4,000 locks.
 *
 * <p><b>Reads</b> are linearizable, except through the views {@code local()}, and in a callback of a group.
 *
 * <p><b>Threads.</b> All objects are thread-safe. Methods that write and do not return a future are blocking, so they
 * throw {@link IllegalStateException} in a callback of a group. The listeners in this package share a pool of threads,
 * and may block. All these threads are daemons.
 *
 * <p><b>Errors.</b> A method waits while the node joins or rejoins, and while the group is busy or blocked. A method
 * that has no timeout and does not wait for another caller ignores interrupts, and gives up when a request takes 30
 * seconds. It then throws {@link org.consort.NotExecutedException} if it had no effect, or else
 * {@link org.consort.OutcomeUnknownException}. A write also throws the latter if its member is excluded meanwhile.
 * {@link org.consort.RejectedException} reports that a limit of the database is reached. After the node has left the
 * group, requests throw {@link org.consort.NotExecutedException}.
 *
 * <p><b>Asynchronous calls.</b> Methods whose names end in {@code Async} encode their arguments, and return a future.
 * An asynchronous read is linearizable in a callback too, and may see writes that were called after it. The
 * asynchronous writes of this node to one key of a map, or to one counter or topic, take effect in the order of the
 * calls. Writes to different keys may overtake each other, and share entries of the log. Each write succeeds or fails
 * independently, with the same exceptions as a blocking write. A later read or blocking write of the key waits for
 * them, and so does closing the node. A thread's writes also precede its next release of a lock or permit, and its next
 * blocking write to any object. Cancelling a future does not withdraw the write. Futures complete on a pool of threads,
 * in any order. Their dependent stages may block. Other futures in this JVM wait if all 64 threads are busy: give slow
 * stages an executor of their own. If the unfinished writes take 16 MiB, or 65,536 reads or lock requests are
 * unfinished, a call waits for room, as a message does. On an object of {@link org.consort.Group#nonBlocking}, its
 * future fails instead, so an event loop is never blocked.
 *
 * <p><b>Timeouts.</b> A method with a timeout reports an unreachable group as a timeout. It gives the group up to one
 * second for the first answer, even if the timeout is shorter.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.objects;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
