package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.consort.spi.ByteReader;
import org.consort.spi.replication.ServiceCall;

/**
 * A log entry with a call, as {@link EntryCodec} writes it.
 *
 * @param millis the caller's time; empty in an entry of level 0
 * @param round see {@link CallRounds}
 * @param id see {@link CallIds}; empty if the call has none
 * @param token identifies the caller at the member that has submitted the entry
 * @param request borrowed from the entry
 */
record CallEntry(
        OptionalLong millis, long round, String id, long token, String service, String encoding, ByteBuffer request) {

    static CallEntry read(int kind, ByteReader in) {
        boolean isStamped = kind == EntryCodec.STAMPED_CALL;
        CallEntry call = new CallEntry(
                isStamped ? OptionalLong.of(in.getLong()) : OptionalLong.empty(),
                isStamped ? in.getLong() : CallRounds.NONE,
                kind == EntryCodec.CALL ? "" : in.getText(Limits.NAME_BYTES),
                in.getLong(),
                in.getText(Limits.NAME_BYTES),
                in.getText(Limits.NAME_BYTES),
                in.getRestView());
        in.check(
                call.request.remaining() <= (isStamped ? Limits.REQUEST_BYTES : ServiceCall.MAX_REQUEST_BYTES),
                "a request that is too long");
        return call;
    }
}
