package org.consort.memory;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Provisional;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.Statistics;
import org.consort.spi.model.Cancellable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Shared memory: regions of bytes that are replicated at every member, and changed in the order of the group's log.
 *
 * <p>Get an instance with {@code group.get(Memory.class)}, or as an OSGi service with the property
 * {@code consort.group}. The object remains valid until the node leaves the group. Read and write bytes through a
 * {@link Session}:
 *
 * <pre>{@code
 * memory.create("board", 1 << 20).join();
 * Session session = Session.on(memory);
 * Region board = session.region("board");
 * board.setLong(0, 42);                                        // plain: only this session sees it for now
 * board.setRelease(NumberType.INT, 8, 1);                      // one log entry contains both
 * board.getAndAdd(NumberType.LONG, 16, 1L).join();             // ordered, atomic
 * }</pre>
 *
 * <p>Numbers are little-endian. The table shows what each mode guarantees, and which anomalies it permits.
 *
 * <table>
 * <caption>modes</caption>
 * <tr><th>mode</th><th>read</th><th>write</th><th>permitted anomalies</th></tr>
 * <tr><td>plain</td>
 *     <td>this member's current replica, a prefix of the log, overlaid with the session's own unreleased writes</td>
 *     <td>kept in the session until its next ordered write</td>
 *     <td>old values for as long as this member lags; other sessions' writes are invisible until they are released; two sessions that both miss
 *     the other's write (store buffering); lost updates between a read and a write</td></tr>
 * <tr><td>acquire, release</td>
 *     <td>like a plain read, but only after the session's last ordered operation has completed</td>
 *     <td>publishes everything that the session has written, including this write, as one entry: visible all at once</td>
 *     <td>old values; lost updates. No store buffering</td></tr>
 * <tr><td>volatile</td>
 *     <td>linearizable: sees everything that was acknowledged or read anywhere before the call</td>
 *     <td>a release; after it completes, every volatile read anywhere sees it</td>
 *     <td>lost updates between a read and a write</td></tr>
 * <tr><td>compareAndSet, getAndAdd, …</td>
 *     <td colspan="2">one entry that reads and writes: linearizable and atomic</td>
 *     <td>none</td></tr>
 * </table>
 *
 * <p>In every mode, all members see writes in the same order. A read never sees a part of an entry, or an old value
 * after a newer one.
 *
 * <p>Methods that return a future may {@linkplain org.consort.Group wait for room}, and copy their arguments before
 * they return. The future completes on the group's callback thread, with the result or exceptionally with a
 * {@link ConsortException}. A {@link RejectedException} has a {@link MemoryError}. Before this node has joined, and
 * while it is not in the group's view, requests wait. So they do while the model's bundle is being updated, and reads
 * of the replica then throw {@link NotExecutedException}, as they do before the node has joined. Names have 1 to 64
 * characters of {@code [A-Za-z0-9._-]}; other names cause an {@link IllegalArgumentException}.
 */
@ProviderType
public interface Memory {

    /**
     * Creates a region that is filled with zeros. If a region of this name and size already exists, the existing region
     * is used. Returns the index of the entry that created the region. Rejected with {@link MemoryError#REGION_EXISTS}
     * if the existing region has another size, and with {@link MemoryError#QUOTA} if the total size of all regions
     * would exceed the memory budget, or this node's setting {@code memory.limit.bytes} if it has one. Memory is
     * allocated as bytes are written, 64 KiB at a time.
     *
     * @throws IllegalArgumentException if the name is invalid, or the size not from 1 to
     *     {@link RegionInfo#MAX_SIZE_BYTES}
     */
    CompletableFuture<Long> create(String region, long sizeBytes);

    /**
     * Drops a region with everything in it. Returns the entry's index. Operations on a {@link Region} that still refers
     * to it are rejected with {@link MemoryError#NO_SUCH_REGION}.
     */
    CompletableFuture<Long> drop(String region);

    /** The regions at this member, by name. Empty before the node has joined. */
    @Provisional
    Map<String, RegionInfo> regions();

    /**
     * Waits until the given number of parties have arrived at a barrier. When the last party arrives, all of them pass.
     * A party no longer counts if its member leaves the view or rejoins while it waits, or if its outcome is unknown. A
     * member can arrive several times, and each arrival counts as a party. Rejected with
     * {@link MemoryError#PARTIES_MISMATCH} if other parties are waiting at the barrier with a different number of
     * parties. To stop waiting, cancel or complete the returned future itself, not a dependent future. The party no
     * longer counts once its withdrawal, or this member's next arrival, is in the log.
     *
     * <p>Rejected with {@link MemoryError#PARTY_LEFT} within about 5 s if a party's member has left this node's view.
     * This check covers the parties that are waiting, and the parties with which this node last passed the barrier. If
     * this node has not passed the barrier yet, or not since a party left, every member counts as a party. Arrive again
     * to wait for a replacement. Each call of this method is a new party, and so is rejected again for the same
     * departure; a {@link Session} is rejected only once.
     *
     * <p>{@link Session#awaitBarrier} releases the session's writes before it waits.
     *
     * @throws IllegalArgumentException if the name is invalid, or the number of parties not from 1 to
     *     {@link BarrierResult#MAX_PARTIES}
     */
    @Cancellable
    CompletableFuture<BarrierResult> awaitBarrier(String name, int parties);

    /**
     * Withdraws all parties of this member that wait at a barrier: they are rejected with
     * {@link MemoryError#WITHDRAWN}. Returns the entry's index.
     */
    CompletableFuture<Long> leaveBarrier(String barrier);

    /**
     * Notifies a listener of everything that is written to a range, in the order of the log, from now on until the
     * registration is closed. If the listener misses writes, {@link RegionListener#compacted} reports the gap.
     *
     * @param watch the range to watch; it records the listener's progress, so it can't be shared
     * @throws IllegalStateException if the watch has a listener already
     */
    Registration watch(RegionWatch watch, RegionListener listener);

    /**
     * Returns a future that completes when this member's replica contains everything that was acknowledged or read
     * anywhere before the call. Later reads at this member see at least that state.
     */
    CompletableFuture<Receipt> sync();

    /** Returns the position of the last log entry that this member's replica contains. */
    Receipt position();

    /** The model's statistics, sorted by name. */
    Statistics statistics();
}
