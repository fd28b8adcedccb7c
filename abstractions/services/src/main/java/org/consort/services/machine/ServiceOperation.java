package org.consort.services.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.consort.MemberId;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.StateChange;

/**
 * An operation that the log requires the objects of a service to apply: a call or a change of the state.
 *
 * @param index position in the log
 * @param history a digest of all operations of the service up to this one
 * @param call true for a call that is to be executed, false for a change of the state
 * @param whole for a change: whether it is the whole state
 * @param origin for a call: the member whose caller waits for the result
 */
record ServiceOperation(long index, long history, boolean call, boolean whole, MemberId origin, byte[] bytes) {

    private static final MemberId NOBODY = new MemberId("nobody", 0);
    private static final int OVERHEAD_BYTES = 64;

    static ServiceOperation of(ServiceCall call, long before) {
        return new ServiceOperation(
                call.index(),
                history(before, call.index(), call.request()),
                true,
                false,
                call.origin(),
                copy(call.request()));
    }

    static ServiceOperation of(StateChange change, long index, long before) {
        return new ServiceOperation(
                index, history(before, index, change.bytes()), false, change.whole(), NOBODY, copy(change.bytes()));
    }

    /**
     * Extends a digest. An index alone identifies no state, because a group that has lost entries uses their indexes
     * again.
     */
    static long history(long before, long index, ByteBuffer bytes) {
        return mix(mix(before + index) + CallIds.checksum(bytes.duplicate()));
    }

    private static long mix(long value) {
        return Long.rotateLeft(value * 0x9e3779b97f4a7c15L, 29);
    }

    ServiceCall asCall() {
        return new ServiceCall(index, origin, ByteBuffer.wrap(bytes));
    }

    int size() {
        return bytes.length + OVERHEAD_BYTES;
    }

    void writeTo(ByteStreamWriter out) throws IOException {
        out.putSection(header());
        out.putBytes(bytes);
    }

    /** All fields but the bytes. */
    ByteBuffer header() {
        return new ByteWriter(OVERHEAD_BYTES)
                .putLong(index)
                .putLong(history)
                .putByte((call ? 1 : 0) | (whole ? 2 : 0))
                .putId(origin)
                .buffer();
    }

    static ServiceOperation read(ByteStreamReader in) throws IOException {
        ByteReader header = in.getSection(Limits.NAME_BYTES);
        long index = header.getLong();
        long history = header.getLong();
        int flags = header.getByte();
        MemberId origin = header.getId();
        header.atEnd();
        byte[] bytes = in.getBytes(Math.max(StateChange.MAX_BYTES, ServiceCall.MAX_REQUEST_BYTES));
        return new ServiceOperation(index, history, (flags & 1) != 0, (flags & 2) != 0, origin, bytes);
    }

    static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}
