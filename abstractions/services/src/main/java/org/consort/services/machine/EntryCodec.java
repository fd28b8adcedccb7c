package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.Outcome;
import org.consort.spi.ByteWriter;

/** Encodes log entries. The first byte is the kind of entry. */
final class EntryCodec {

    static final int CALL = 1;
    static final int REPLICATE = 2;
    static final int RETIRE = 3;
    static final int CHUNK = 4;
    static final int REPLICA_MESSAGE = 5;
    static final int REMOVE = 6;

    /**
     * A call that must be executed at most once. The entry holds the call's ID, followed by the fields of a
     * {@link #CALL}.
     */
    static final int CALL_ONCE = 7;

    /** An entry that carries the result of a repeated call, or a request for that result. */
    static final int RESULT = 8;

    /** An entry that reports that a member's object has loaded the state. */
    static final int SERVE = 9;

    static final int VOTES = 10;

    /** The kind of log entry with which a user requests a checkpoint. */
    static final int CHECKPOINT = 11;

    /**
     * An entry with which a member abandons its checkpoint. If the entry has no reason, it does not count as a failure
     * of the member's object.
     */
    static final int CHECKPOINT_FAILED = 12;

    /** An entry that announces a member's graceful leave; see {@link Departures}. */
    static final int LEAVE = 13;

    /** An entry that reports the measured size of a service's state; see {@link GrowthMeter}. */
    static final int SIZE = 14;

    /** An entry with which a serving replica stands by during a handover; see {@link Releases#standBy}. */
    static final int STAND_BY = 15;

    /**
     * An entry with which an operator allows a release to replay the calls of another release; see
     * {@link Releases#accept}.
     */
    static final int ACCEPT_RELEASE = 16;

    /**
     * A call with the caller's time and its {@linkplain CallRounds round}, followed by the fields of a
     * {@link #CALL_ONCE} whose ID may be empty. This and the later kinds need level 1.
     */
    static final int STAMPED_CALL = 17;

    /** An entry with the result of a read-only call that has gone through the log; see {@link Readers#answered}. */
    static final int ANSWER = 18;

    /** An entry with which an operator makes a release take over; see {@link Releases#promote}. */
    static final int PROMOTE = 19;

    /**
     * The initial buffer size of an entry in addition to its payload. It is enough for the small fields of most
     * entries.
     */
    private static final int HEADER_BYTES = 128;

    /** The reason why the state machine refused an entry. */
    record Refusal(Outcome.Reason reason, String detail) {}

    private EntryCodec() {}

    static int requiredLevel(int kind) {
        return kind >= STAMPED_CALL && kind <= PROMOTE ? Levels.STAMPED_CALLS : 0;
    }

    static ByteBuffer stampedCall(
            long millis, long round, long token, PendingCall caller, String encoding, byte[] request) {
        ByteWriter header = entry(STAMPED_CALL, request.length).putLong(millis).putLong(round);
        return call(header.putText(caller.id()).putLong(token), caller.service(), encoding, request);
    }

    static ByteBuffer answer(String service, long call, ByteBuffer result) {
        return entry(ANSWER, result.remaining())
                .putText(service)
                .putLong(call)
                .putRaw(result)
                .buffer();
    }

    static ByteBuffer promote(String service, long token) {
        return entry(PROMOTE, 0).putText(service).putLong(token).buffer();
    }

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
        ByteWriter out = entry(REPLICATE, 0);
        request.writeTo(out);
        return out.buffer();
    }

    /**
     * Encodes the report that this member's object has loaded the state.
     *
     * @param since the log index that identifies the role for which the object was loaded
     */
    static ByteBuffer serve(String service, long since, boolean acceptsReplay) {
        return entry(SERVE, 0)
                .putText(service)
                .putLong(since)
                .putFlag(acceptsReplay)
                .buffer();
    }

    static ByteBuffer retire(String service, Retirement why) {
        ByteWriter out = entry(RETIRE, 0).putText(service);
        why.writeTo(out);
        return out.buffer();
    }

    static ByteBuffer standBy(String service) {
        return entry(STAND_BY, 0).putText(service).buffer();
    }

    static ByteBuffer acceptRelease(String service) {
        return entry(ACCEPT_RELEASE, 0).putText(service).buffer();
    }

    static ByteBuffer remove(String service, long token) {
        return entry(REMOVE, 0).putText(service).putLong(token).buffer();
    }

    static ByteBuffer checkpoint(String service, long token) {
        return entry(CHECKPOINT, 0).putText(service).putLong(token).buffer();
    }

    static ByteBuffer leave(boolean blocksGroup) {
        return entry(LEAVE, 0).putFlag(blocksGroup).buffer();
    }

    static ByteBuffer replicaMessage(String service, long generation, ByteBuffer message) {
        return entry(REPLICA_MESSAGE, service, generation, message.remaining())
                .putRaw(message)
                .buffer();
    }

    static ByteBuffer votes(String service, long generation, List<Vote> votes) {
        return entry(VOTES, service, generation, 3 * Long.BYTES * votes.size())
                .putList(votes, (out, vote) -> vote.writeTo(out))
                .buffer();
    }

    static ByteBuffer chunk(String service, long generation, CheckpointChunk chunk) {
        ByteWriter out = entry(CHUNK, service, generation, chunk.chunk().stored().length);
        chunk.writeTo(out);
        return out.buffer();
    }

    /**
     * Encodes an entry with which this member abandons its checkpoint.
     *
     * @param sizeBytes the size of the state if it was too large, otherwise 0
     */
    static ByteBuffer checkpointFailed(String service, long generation, String reason, long sizeBytes) {
        return entry(CHECKPOINT_FAILED, service, generation, 0)
                .putText(Limits.shorten(reason))
                .putLong(sizeBytes)
                .buffer();
    }

    /**
     * Encodes a report of the measured size of a service's state.
     *
     * @param checkpoint the index of the last checkpoint before the measurement
     */
    static ByteBuffer size(String service, long generation, long checkpoint, long sizeBytes) {
        return entry(SIZE, service, generation, 0)
                .putLong(checkpoint)
                .putLong(sizeBytes)
                .buffer();
    }

    /**
     * Begins an entry that carries the service's generation, so that it is ignored if the service has been removed and
     * created again in the meantime.
     */
    private static ByteWriter entry(int kind, String service, long generation, int payloadBytes) {
        return entry(kind, payloadBytes).putText(service).putLong(generation);
    }

    private static ByteWriter entry(int kind, int payloadBytes) {
        return new ByteWriter(HEADER_BYTES + payloadBytes).putByte(kind);
    }
}
