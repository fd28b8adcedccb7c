package org.consort.services.machine;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;

/**
 * The state of a service as bytes: a checkpoint, and the operations since that checkpoint. It is replicated state, so
 * every member has it, with or without an object. An object is only a copy: it can be discarded at any time, and
 * restored from this state. Accessed only on the group's thread.
 */
final class ServiceState {

    /**
     * A checkpoint is due when the operations take this many bytes, or a quarter of the last checkpoint's size if that
     * is more.
     */
    static final long CHECKPOINT_BYTES = 512 << 10;

    /**
     * Calls are refused until the next checkpoint when the operations exceed half of the last checkpoint's size by this
     * many bytes.
     */
    private static final long BACKLOG_BYTES = 32 << 20;

    /**
     * The minimum number of operations over which the typical growth is averaged, so that a few large calls do not make
     * all later calls look large.
     */
    private static final int MIN_GROWTH_SAMPLE = 64;

    /** An incomplete checkpoint, whose first chunks are in the log. */
    record Incoming(MemberId writer, long through, int checksum, List<Chunk> chunks) {}

    private final Deque<ServiceOperation> operations = new ArrayDeque<>();
    private Checkpoint checkpoint;
    private Optional<Incoming> incoming = Optional.empty();
    private long operationBytes;
    private int calls;

    /** The average growth of the state per operation, as of the last measurement of its size. */
    private long growthBytes;

    /**
     * A conservative estimate of the growth per operation, which is lower than {@code growthBytes} if only a few
     * operations were measured. Only this estimate is used to refuse calls.
     */
    private long typicalGrowthBytes;

    /**
     * The last log index at which the release changed or an operator accepted a replay. An object that stopped before
     * this index may have a diverged state.
     */
    private long forkIndex;

    /** Creates the state of a service that has no checkpoint yet. */
    ServiceState(long history) {
        checkpoint = Checkpoint.of(0, history, 0, List.of());
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    boolean hasCheckpoint() {
        return checkpoint.through() > 0;
    }

    Optional<Incoming> incoming() {
        return incoming;
    }

    List<ServiceOperation> operations() {
        return new ArrayList<>(operations);
    }

    int operationCount() {
        return operations.size();
    }

    long operationBytes() {
        return operationBytes;
    }

    /**
     * Returns the {@link ServiceOperation#history()} hash of the last operation, or the checkpoint's hash if no
     * operation follows the checkpoint.
     */
    long history() {
        return operations.isEmpty()
                ? checkpoint.history()
                : operations.getLast().history();
    }

    /** Whether the log has calls that the checkpoint does not include. */
    boolean hasUnsavedCalls() {
        return calls > 0;
    }

    /** Whether an object that loads the checkpoint has to execute calls from before this index. */
    boolean hasCallsBefore(long index) {
        return calls > 0 && operations.getFirst().index() < index;
    }

    void append(ServiceOperation operation) {
        operations.add(operation);
        count(operation, 1);
    }

    private ServiceOperation count(ServiceOperation operation, int sign) {
        operationBytes += (long) sign * operation.size();
        calls += operation.isCall() ? sign : 0;
        return operation;
    }

    long forkIndex() {
        return forkIndex;
    }

    void fork(long index) {
        forkIndex = index;
    }

    /** Removes the last operation. */
    void discardLast() {
        count(operations.removeLast(), -1);
    }

    /** Replaces the checkpoint, and drops the operations that the new checkpoint includes. */
    void commit(long through, List<Chunk> chunks) {
        long history = checkpoint.history();
        long digest = checkpoint.digest();
        int dropped = 0;
        for (; !operations.isEmpty() && operations.getFirst().index() <= through; dropped++) {
            ServiceOperation operation = count(operations.removeFirst(), -1);
            history = operation.history();
            digest = operation.digest();
        }
        Checkpoint next = Checkpoint.of(through, history, digest, chunks);
        if (dropped > 0) {
            measured(next.sizeBytes(), dropped);
        }
        checkpoint = next;
        incoming = incoming.filter(partial -> partial.through() > through);
    }

    /**
     * Updates the growth estimates from a measurement: the state had this size after this many operations since the
     * checkpoint.
     */
    void measured(long sizeBytes, int operationCount) {
        long grown = Math.max(0, sizeBytes - checkpoint.sizeBytes());
        growthBytes = grown / Math.max(1, operationCount);
        typicalGrowthBytes = grown / Math.max(MIN_GROWTH_SAMPLE, operationCount);
    }

    /**
     * Adds a chunk to the incoming checkpoint, unless it is out of order. A member holds only one incoming checkpoint
     * of a service, which bounds its memory.
     *
     * @param mayReplace whether a newer checkpoint of this writer replaces the incoming checkpoint of another writer
     * @return true if the chunk completes the checkpoint
     */
    boolean receive(MemberId writer, CheckpointChunk chunk, boolean mayReplace) {
        boolean begins = chunk.number() == 0
                && chunk.through() > checkpoint.through()
                && incoming.map(other -> mayReplace && chunk.through() > other.through())
                        .orElse(true);
        if (begins) {
            incoming = Optional.of(new Incoming(writer, chunk.through(), chunk.checksum(), new ArrayList<>()));
        }
        Incoming partial = incoming.orElse(null);
        if (partial == null
                || !partial.writer().equals(writer)
                || partial.through() != chunk.through()
                || partial.checksum() != chunk.checksum()
                || partial.chunks().size() != chunk.number()) {
            return false;
        }
        partial.chunks().add(chunk.chunk());
        if (partial.chunks().size() < chunk.count()) {
            return false;
        }
        commit(partial.through(), partial.chunks());
        return true;
    }

    /** Drops the incoming checkpoint if its writer will not complete it. */
    void abandonIncoming(Predicate<MemberId> hasStopped) {
        incoming = incoming.filter(partial -> !hasStopped.test(partial.writer()));
    }

    /**
     * Returns true if enough operations have accumulated to justify a checkpoint. Only a checkpoint reveals the size of
     * the state, so a state that is expected to grow is saved more often as it approaches its limit.
     */
    boolean isCheckpointDue(long limitBytes) {
        long size = checkpoint.sizeBytes();
        long toleratedGrowth = Math.min(size / 4, Math.max((limitBytes - size) / 2, size / 32));
        return operationBytes >= Math.max(CHECKPOINT_BYTES, size / 4)
                || growthBytes * operations.size() >= Math.max(CHECKPOINT_BYTES, toleratedGrowth);
    }

    /**
     * Returns true if the operations, or the estimated growth, since the last checkpoint are so large that calls have
     * to wait for the next checkpoint.
     */
    boolean isCheckpointOverdue() {
        return Math.max(operationBytes, typicalGrowthBytes * operations.size())
                > checkpoint.sizeBytes() / 2 + BACKLOG_BYTES;
    }

    /**
     * Returns true if the object has probably grown beyond the limit, and by so much that a checkpoint is due whatever
     * the limit is. Callers should then wait for that checkpoint.
     */
    boolean hasOutgrown(long limitBytes) {
        long size = checkpoint.sizeBytes();
        long growth = growthBytes * operations.size();
        return growth >= Math.max(CHECKPOINT_BYTES, size / 4) && size + growth > limitBytes;
    }

    /** Returns true if the checkpoint is overdue, or may be once the calls that are on their way have arrived. */
    boolean isCheckpointLate() {
        return isCheckpointOverdue() || operationBytes > checkpoint.sizeBytes() / 2 + BACKLOG_BYTES / 2;
    }

    /**
     * Returns the memory that a call is expected to take, either as a stored operation or as growth of the object,
     * whichever is more.
     */
    long costBytes(ServiceCall call) {
        return Math.max(call.request().remaining() + ServiceOperation.OVERHEAD_BYTES, typicalGrowthBytes);
    }

    /** Returns the number of bytes that the state is charged against the memory budget; see {@link ServiceMemory}. */
    long chargedBytes() {
        return checkpoint.sizeBytes() + Math.max(checkpoint.sizeBytes() / 2, operationBytes);
    }

    /** Returns a copy for a snapshot. Later log entries don't affect the copy. The byte arrays are shared. */
    ServiceState copy() {
        ServiceState copy = new ServiceState(0);
        copy.checkpoint = checkpoint;
        copy.operations.addAll(operations);
        copy.growthBytes = growthBytes;
        copy.typicalGrowthBytes = typicalGrowthBytes;
        copy.forkIndex = forkIndex;
        copy.incoming = incoming.map(
                each -> new Incoming(each.writer(), each.through(), each.checksum(), List.copyOf(each.chunks())));
        return copy;
    }

    void writeTo(ByteStreamWriter out, long confirmedIndex) throws IOException {
        checkpoint.writeTo(out);
        out.fields()
                .putLong(growthBytes)
                .putLong(typicalGrowthBytes)
                .putLong(forkIndex)
                .putFlag(incoming.isPresent());
        if (incoming.isPresent()) {
            Incoming partial = incoming.get();
            out.putSection(new ByteWriter()
                    .putId(partial.writer())
                    .putLong(partial.through())
                    .putInt(partial.checksum())
                    .buffer());
            Chunk.write(out, partial.chunks());
        }
        ServiceOperation.write(out, operations(), confirmedIndex);
    }

    void restore(ByteStreamReader in) throws IOException {
        checkpoint = Checkpoint.read(in);
        growthBytes = in.fields(Long.BYTES).getLong(0, Long.MAX_VALUE);
        typicalGrowthBytes = in.fields(Long.BYTES).getLong(0, Long.MAX_VALUE);
        forkIndex = in.fields(Long.BYTES).getLong();
        if (in.fields(1).getFlag()) {
            ByteReader header = in.getSection(Limits.NAME_BYTES);
            incoming = Optional.of(new Incoming(header.getId(), header.getLong(), header.getInt(), Chunk.read(in)));
        }
        ServiceOperation.read(in).forEach(this::append);
    }
}
