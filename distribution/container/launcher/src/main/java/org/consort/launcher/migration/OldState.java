package org.consort.launcher.migration;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/**
 * The state of a service of format 1: a checkpoint, and the operations after it. A node had it only if it was a
 * replica. But the state is also known if it has passed through the log, on its way to any replica.
 */
final class OldState {

    /**
     * A call, or a change of the state.
     *
     * @param history a hash of all operations of the service up to this one
     * @param origin the member that has made the call; empty for a change
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Operation(long index, long history, Optional<MemberId> origin, byte[] bytes) {

        static Operation read(ByteReader in) {
            ByteReader header = ByteReader.of(in.getBytes(Integer.MAX_VALUE));
            long index = header.getLong();
            long history = header.getLong();
            boolean isCall = (header.getByte() & 1) != 0;
            return new Operation(
                    index, history, Optional.of(header.getId()).filter(id -> isCall), in.getBytes(Integer.MAX_VALUE));
        }
    }

    /** Without a checkpoint, these are all operations since the snapshot. */
    private final List<Operation> operations = new ArrayList<>();

    /** The chunks so far of the fetches that have begun after the snapshot, by the index of their request. */
    private final Map<Long, ByteArrayOutputStream> fetches = new HashMap<>();

    private Optional<byte[]> checkpoint = Optional.empty();
    private long history;

    OldState(long history) {
        this.history = history;
    }

    static OldState founded(MemberId founder, long index, byte[] initial) {
        OldState state = new OldState(founder.incarnation());
        state.replace(index, initial);
        return state;
    }

    Optional<byte[]> checkpoint() {
        return checkpoint;
    }

    List<Operation> operations() {
        return operations;
    }

    long history() {
        return history;
    }

    /** Reads a checkpoint and its operations, which precede those that are known already. */
    void read(ByteReader in) {
        checkpoint = Optional.of(in.getBytes(Integer.MAX_VALUE));
        operations.addAll(0, in.getList(Integer.MAX_VALUE, Operation::read));
    }

    void call(OldCall call) {
        append(call.index(), Optional.of(call.origin()), call.request());
    }

    void change(long index, boolean isWhole, byte[] bytes) {
        if (isWhole) {
            replace(index, bytes);
        } else if (bytes.length > 0) {
            append(index, Optional.empty(), bytes);
        }
    }

    private void replace(long index, byte[] whole) {
        append(index, Optional.empty(), whole);
        operations.clear();
        checkpoint = Optional.of(whole);
    }

    private void append(long index, Optional<MemberId> origin, byte[] bytes) {
        history = mix(mix(history + index) + checksum(bytes));
        operations.add(new Operation(index, history, origin, bytes));
    }

    static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }

    private static long mix(long value) {
        return Long.rotateLeft(value * 0x9e3779b97f4a7c15L, 29);
    }

    void fetchBegins(long index) {
        fetches.put(index, new ByteArrayOutputStream());
    }

    /** Adds a chunk of the state as it was when the fetch began. */
    void fetched(long begin, byte[] chunk, boolean isLast) {
        ByteArrayOutputStream chunks = fetches.get(begin);
        if (chunks == null || checkpoint.isPresent()) {
            return;
        }
        chunks.writeBytes(chunk);
        if (isLast) {
            operations.removeIf(operation -> operation.index() < begin);
            read(ByteReader.of(chunks.toByteArray()));
        }
    }

    void completeFrom(OldState other) {
        if (checkpoint.isEmpty() && other.checkpoint.isPresent() && other.history == history) {
            checkpoint = other.checkpoint;
            operations.clear();
            operations.addAll(other.operations);
        }
    }
}
