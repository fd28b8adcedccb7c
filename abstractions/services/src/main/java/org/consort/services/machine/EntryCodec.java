package org.consort.services.machine;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.service.NotExecutedException;
import org.consort.service.OutcomeUnknownException;
import org.consort.service.ServiceException;

/** Encodes log entries, and the responses to the member that submitted them. The first byte is the kind. */
final class EntryCodec {

    static final int CALL = 1;
    static final int REPLICATE = 2;
    static final int RETIRE = 3;
    static final int STATE = 4;
    static final int SAID = 5;
    static final int REMOVE = 6;

    static final ByteBuffer ACCEPTED = ByteBuffer.allocate(1).asReadOnlyBuffer();
    static final ByteBuffer WAIT = ByteBuffer.wrap(new byte[] {2}).asReadOnlyBuffer();
    private static final int REFUSED = 1;

    /** Writes the content of an entry. */
    private interface Text {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /** The reason why the state machine refused an entry. */
    record Refusal(Outcome.Reason reason, String detail) {}

    private EntryCodec() {}

    static ByteBuffer call(long token, String service, String encoding, byte[] request) {
        return entry(CALL, out -> {
            out.writeLong(token);
            out.writeUTF(service);
            out.writeUTF(encoding);
            out.write(request);
        });
    }

    static ByteBuffer replicate(ReplicaRequest request) {
        return entry(REPLICATE, request::writeTo);
    }

    static ByteBuffer retire(String service, boolean keeps) {
        return entry(RETIRE, out -> {
            out.writeUTF(service);
            out.writeByte(keeps ? 1 : 0);
        });
    }

    static ByteBuffer remove(String service) {
        return entry(REMOVE, out -> out.writeUTF(service));
    }

    static ByteBuffer said(String service, long generation, ByteBuffer message) {
        byte[] copy = new byte[message.remaining()];
        message.duplicate().get(copy);
        return entry(SAID, out -> {
            out.writeUTF(service);
            out.writeLong(generation);
            out.write(copy);
        });
    }

    static ByteBuffer state(ObjectStateChunk chunk) {
        return entry(STATE, chunk::writeTo);
    }

    static ByteBuffer refused(Outcome.Reason reason, String detail) {
        return entry(REFUSED, out -> {
            out.writeByte(reason.ordinal());
            out.writeUTF(detail.length() > 2000 ? detail.substring(0, 2000) : detail);
        });
    }

    static Optional<Refusal> refusal(ByteBuffer answer) {
        RequestReader in = new RequestReader(answer);
        if (!answer.hasRemaining() || in.u8() != REFUSED) {
            return Optional.empty();
        }
        Outcome.Reason reason = Outcome.Reason.values()[in.u8()];
        in.u8();
        in.u8();
        return Optional.of(new Refusal(
                reason,
                java.nio.charset.StandardCharsets.UTF_8.decode(in.rest()).toString()));
    }

    /** Why a request was not executed, or may not have been; empty if it was. */
    static Optional<ServiceException> failure(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected no) {
            return Optional.of(new NotExecutedException(no.reason(), no.detail()));
        } else if (outcome instanceof Outcome.Unknown unknown) {
            return Optional.of(new OutcomeUnknownException(unknown.detail()));
        }
        return refusal(((Outcome.Acknowledged) outcome).result())
                .map(refused -> new NotExecutedException(refused.reason(), refused.detail()));
    }

    static boolean isWait(ByteBuffer answer) {
        return answer.remaining() == 1 && answer.get(answer.position()) == WAIT.get(0);
    }

    private static ByteBuffer entry(int kind, Text text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(kind);
            text.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }
}
