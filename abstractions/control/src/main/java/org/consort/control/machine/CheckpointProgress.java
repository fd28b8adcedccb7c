package org.consort.control.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Tracks how many bytes of changes one change type has committed since its last checkpoint, and how much of its next
 * checkpoint is already in the log. This state is the same at all members. Confined to the group's thread.
 */
final class CheckpointProgress {

    private long sinceCheckpointBytes;
    private volatile long sinceAttemptBytes;
    private int stateBytes;
    private volatile String failure = "";

    /**
     * Identifies the last checkpoint attempt: the index of the log entry before which the attempt captured the state.
     */
    private long attempt;

    private Optional<MemberId> writer = Optional.empty();
    private final List<byte[]> chunks = new ArrayList<>();
    private int receivedBytes;

    void committed(int bytes) {
        sinceCheckpointBytes += bytes;
        long before = sinceAttemptBytes;
        sinceAttemptBytes = before + bytes;
    }

    /**
     * Returns the memory that a member needs for a checkpoint of this size. When the next one is complete, the member
     * holds the last one, the chunks, and the state that it assembles from them.
     */
    static long heapBytes(int checkpointBytes) {
        return 3L * checkpointBytes;
    }

    /** Returns the memory that a member needs for this type's checkpoints. */
    long checkpointHeapBytes() {
        return heapBytes(Math.max(stateBytes, receivedBytes));
    }

    /** Returns the size of the changes that the next attempt would replace. May be called on any thread. */
    long sinceAttemptBytes() {
        return sinceAttemptBytes;
    }

    long sinceCheckpointBytes() {
        return sinceCheckpointBytes;
    }

    /**
     * Returns true if a new checkpoint is due. A large state is checkpointed less often, so that the checkpoints take
     * about as many bytes as the changes.
     */
    boolean isDue(int intervalBytes) {
        return sinceAttemptBytes >= Math.max(intervalBytes, stateBytes);
    }

    boolean isFull(int backlogBytes) {
        return sinceCheckpointBytes >= backlogBytes + 2L * stateBytes;
    }

    /**
     * Returns why the last checkpoint attempt failed, or an empty string if it succeeded. May be called on any thread.
     */
    String failure() {
        return failure;
    }

    long attempt() {
        return attempt;
    }

    /** Returns the member that is writing a checkpoint, or empty if no attempt is in progress. */
    Optional<MemberId> writer() {
        return writer;
    }

    int receivedBytes() {
        return receivedBytes;
    }

    void begin(long index, MemberId member) {
        attempt = index;
        writer = Optional.of(member);
        sinceAttemptBytes = 0;
    }

    void add(byte[] chunk) {
        chunks.add(chunk);
        receivedBytes += chunk.length;
    }

    /** Ends the checkpoint attempt successfully, and returns the handler's state, assembled from the chunks. */
    byte[] complete() {
        ByteBuffer state = ByteBuffer.allocate(receivedBytes);
        chunks.forEach(state::put);
        stateBytes = receivedBytes;
        sinceCheckpointBytes = sinceAttemptBytes;
        end("");
        return state.array();
    }

    /** Ends the checkpoint attempt as failed for the given reason, and discards the chunks received so far. */
    void end(String why) {
        failure = why;
        writer = Optional.empty();
        chunks.clear();
        receivedBytes = 0;
    }

    CheckpointProgress copy() {
        CheckpointProgress copy = of(ByteReader.of(header()));
        chunks.forEach(copy::add);
        return copy;
    }

    void write(ByteStreamWriter out) throws IOException {
        out.putSection(header());
        out.fields().putInt(receivedBytes);
        for (byte[] chunk : chunks) {
            out.putRaw(chunk, 0, chunk.length);
        }
    }

    static CheckpointProgress read(ByteStreamReader in) throws IOException {
        CheckpointProgress progress = of(in.getSection(ByteReader.TEXT_LIMIT));
        progress.add(in.getBytes(progress.writer.isPresent() ? Limits.STATE_BYTES : 0));
        return progress;
    }

    private ByteBuffer header() {
        ByteWriter out = new ByteWriter(64).putLong(sinceCheckpointBytes).putLong(sinceAttemptBytes);
        out.putInt(stateBytes).putText(failure).putLong(attempt).putFlag(writer.isPresent());
        writer.ifPresent(out::putId);
        return out.buffer();
    }

    private static CheckpointProgress of(ByteReader header) {
        CheckpointProgress progress = new CheckpointProgress();
        progress.sinceCheckpointBytes = header.getCounter();
        progress.sinceAttemptBytes = header.getLong(0, progress.sinceCheckpointBytes);
        progress.stateBytes = header.getInt(0, Limits.STATE_BYTES);
        progress.failure = header.getText();
        progress.attempt = header.getCounter();
        progress.writer = header.getFlag() ? Optional.of(header.getId()) : Optional.empty();
        header.atEnd();
        return progress;
    }
}
