package org.consort.services.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.StateChange;
import org.jspecify.annotations.Nullable;

/**
 * An operation that the log requires the objects of a service to apply: a call, or a change of the state. Any thread
 * may read it. It changes only once, when the replicas have agreed on the result of a call.
 */
final class ServiceOperation {

    /** The heap memory that each operation takes in addition to its payload, in bytes. */
    static final int OVERHEAD_BYTES = 96;

    private final long index;
    private final long history;
    private final @Nullable MemberId origin;
    private final Set<Integer> components;
    private final byte[] bytes;
    private long digest;
    private volatile boolean isConfirmed;

    private ServiceOperation(
            long index, long history, @Nullable MemberId origin, Set<Integer> components, byte[] bytes) {
        this.index = index;
        this.history = history;
        this.origin = origin;
        this.components = components;
        this.bytes = bytes;
    }

    static ServiceOperation of(ServiceCall call, Set<Integer> components, long before) {
        long history = history(before, call.index(), call.request());
        return new ServiceOperation(call.index(), history, call.origin(), components, copy(call.request()));
    }

    /** Creates the operation for a state change. A change has no result to agree on, so it is confirmed immediately. */
    static ServiceOperation of(StateChange change, long index, long before, long digest) {
        ServiceOperation operation = new ServiceOperation(
                index, history(before, index, change.bytes()), null, Set.of(), copy(change.bytes()));
        operation.confirm(digest);
        return operation;
    }

    /**
     * Returns the {@link #history()} hash after one more operation. The hash is needed because a log index alone does
     * not identify a state: a group that has lost entries reuses their indexes.
     */
    static long history(long before, long index, ByteBuffer bytes) {
        return mix(mix(before + index) + CallIds.checksum(bytes.duplicate()));
    }

    static long mix(long value) {
        return Long.rotateLeft(value * 0x9e3779b97f4a7c15L, 29);
    }

    /** Returns the log index of this operation. */
    long index() {
        return index;
    }

    /** A hash of all operations of the service up to this operation. */
    long history() {
        return history;
    }

    boolean isCall() {
        return origin != null;
    }

    /**
     * Returns the IDs of the parts of arguments and results that all replicas supported when the call was ordered; see
     * {@link OfferedMethods}.
     */
    Set<Integer> components() {
        return components;
    }

    /** The request of a call, or the bytes of a change. The array is never modified. */
    byte[] bytes() {
        return bytes;
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    /** A hash of the results of all calls up to this operation. Only valid once the operation is confirmed. */
    long digest() {
        return digest;
    }

    void confirm(long agreedDigest) {
        digest = agreedDigest;
        isConfirmed = true;
    }

    /** See {@link MethodName#isImported}. Such a call is confirmed before any replica has executed it. */
    boolean isImported() {
        return isConfirmed
                && digest == 0
                && MethodName.of(ByteBuffer.wrap(bytes)).isImported();
    }

    /** Returns true if the operation is confirmed, and the agreed digest differs from the given digest. */
    boolean contradicts(long ownDigest) {
        return isConfirmed && digest != ownDigest;
    }

    ServiceCall asCall() {
        return new ServiceCall(index, requireNonNull(origin), ByteBuffer.wrap(bytes));
    }

    int size() {
        return bytes.length + OVERHEAD_BYTES;
    }

    /**
     * Writes operations.
     *
     * @param confirmedIndex the index of the last call that was confirmed when the snapshot was taken
     */
    static void write(ByteStreamWriter out, List<ServiceOperation> operations, long confirmedIndex) throws IOException {
        out.fields().putInt(operations.size());
        Set<Integer> previous = Set.of();
        for (ServiceOperation each : operations) {
            ByteWriter header = new ByteWriter().putLong(each.index).putLong(each.history);
            header.putList(Stream.ofNullable(each.origin).toList(), ByteWriter::putId);
            boolean isConfirmed = !each.isCall() || each.index <= confirmedIndex;
            header.putFlag(isConfirmed).putLong(isConfirmed ? each.digest : 0);
            header.putFlag(each.components.equals(previous));
            if (!each.components.equals(previous)) {
                OfferedMethods.writeComponents(header, each.components);
            }
            previous = each.components;
            out.putSection(header.buffer());
            out.putBytes(each.bytes);
        }
    }

    static List<ServiceOperation> read(ByteStreamReader in) throws IOException {
        List<ServiceOperation> operations = new ArrayList<>();
        Set<Integer> components = Set.of();
        for (int left = in.count(Integer.MAX_VALUE); left > 0; left--) {
            ByteReader header = in.getSection(Limits.NAME_BYTES + Integer.BYTES * Limits.COMPONENTS);
            long index = header.getLong();
            long history = header.getLong();
            List<MemberId> origin = header.getList(1, ByteReader::getId);
            boolean isConfirmed = header.getFlag();
            long digest = header.getLong();
            components = header.getFlag() ? components : OfferedMethods.readComponents(header);
            header.atEnd();
            in.check(isConfirmed || !origin.isEmpty(), "a change that is not confirmed");
            ServiceOperation operation = new ServiceOperation(
                    index,
                    history,
                    origin.isEmpty() ? null : origin.get(0),
                    components,
                    in.getBytes(StateChange.MAX_BYTES));
            if (isConfirmed) {
                operation.confirm(digest);
            }
            operations.add(operation);
        }
        return operations;
    }

    static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}
