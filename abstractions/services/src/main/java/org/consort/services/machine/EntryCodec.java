package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.models.Responses;
import org.consort.spi.ByteWriter;

/** Encodes log entries. The first byte is the kind of entry. */
final class EntryCodec {

    static final int CALL = 1;
    static final int REPLICATE = 2;
    static final int RETIRE = 3;
    static final int STATE = 4;
    static final int REPLICA_MESSAGE = 5;
    static final int REMOVE = 6;

    /** An ID, followed by the fields of a {@link #CALL}. */
    static final int CALL_ONCE = 7;

    /** The result of a call that was repeated, or a request for it. */
    static final int RESULT = 8;

    /** Enough for the small fields of most entries. */
    private static final int HEADER_BYTES = 128;

    /** The reason why the state machine refused an entry. */
    record Refusal(Outcome.Reason reason, String detail) {}

    private EntryCodec() {}

    static ByteBuffer result(String service, long call, byte[] result) {
        return entry(RESULT, result.length)
                .putText(service)
                .putLong(call)
                .putRaw(result)
                .buffer();
    }

    static ByteBuffer call(long token, String service, String encoding, byte[] request) {
        return call(entry(CALL, request.length).putLong(token), service, encoding, request);
    }

    static ByteBuffer call(long token, PendingCall caller, String encoding, byte[] request) {
        return caller.id().isEmpty()
                ? call(token, caller.service(), encoding, request)
                : call(
                        entry(CALL_ONCE, request.length).putText(caller.id()).putLong(token),
                        caller.service(),
                        encoding,
                        request);
    }

    private static ByteBuffer call(ByteWriter header, String service, String encoding, byte[] request) {
        return header.putText(service).putText(encoding).putRaw(request).buffer();
    }

    static ByteBuffer replicate(ReplicaRequest request) {
        ByteWriter out = entry(REPLICATE, request.initial().length);
        request.writeTo(out);
        return out.buffer();
    }

    static ByteBuffer retire(String service, boolean keeps) {
        return entry(RETIRE, 0).putText(service).putFlag(keeps).buffer();
    }

    static ByteBuffer remove(String service) {
        return entry(REMOVE, 0).putText(service).buffer();
    }

    static ByteBuffer replicaMessage(String service, long generation, ByteBuffer message) {
        return entry(REPLICA_MESSAGE, message.remaining())
                .putText(service)
                .putLong(generation)
                .putRaw(message)
                .buffer();
    }

    static ByteBuffer state(ObjectStateChunk chunk) {
        ByteWriter out = entry(STATE, chunk.bytes().length);
        chunk.writeTo(out);
        return out.buffer();
    }

    /** Why a request was not executed, or may not have been; empty if it was. */
    static Optional<ConsortException> failure(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome) instanceof Outcome.Failure<?> failure
                ? Optional.of(failure.exception())
                : Optional.empty();
    }

    private static ByteWriter entry(int kind, int payloadBytes) {
        return new ByteWriter(HEADER_BYTES + payloadBytes).putByte(kind);
    }
}
