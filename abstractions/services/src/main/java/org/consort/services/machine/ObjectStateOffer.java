package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteWriter;

/**
 * Sends a {@link ServiceState} as it was at one position of the log, in chunks. The bytes never change, so the service
 * runs on meanwhile.
 */
final class ObjectStateOffer {

    private final String service;
    private final long fetch;
    private final MemberId to;
    private final Deque<ByteBuffer> parts = new ArrayDeque<>();
    private int number;
    private Optional<ObjectStateChunk> kept = Optional.empty();

    ObjectStateOffer(String service, long fetch, MemberId to, ServiceState state) {
        this.service = service;
        this.fetch = fetch;
        this.to = to;
        add(ByteBuffer.wrap(state.checkpoint()));
        parts.add(number(state.operations().size()));
        for (ServiceOperation operation : state.operations()) {
            add(operation.header());
            add(ByteBuffer.wrap(operation.bytes()));
        }
    }

    /** Adds bytes with their length, as {@link ByteStreamWriter#putBytes} writes them, but without a copy. */
    private void add(ByteBuffer bytes) {
        parts.add(number(bytes.remaining()));
        if (bytes.hasRemaining()) {
            parts.add(bytes);
        }
    }

    private static ByteBuffer number(int value) {
        return new ByteWriter(Integer.BYTES).putInt(value).buffer();
    }

    String service() {
        return service;
    }

    MemberId to() {
        return to;
    }

    boolean isOver() {
        return parts.isEmpty();
    }

    /** Keeps a chunk that was not ordered, to send it again. */
    void keep(ObjectStateChunk chunk) {
        kept = Optional.of(chunk);
    }

    /** Takes the chunk that is to be sent again. */
    Optional<ObjectStateChunk> kept() {
        Optional<ObjectStateChunk> chunk = kept;
        kept = Optional.empty();
        return chunk;
    }

    /** The next chunk. */
    ObjectStateChunk next() {
        ByteBuffer chunk = ByteBuffer.allocate(Limits.CHUNK_BYTES);
        while (chunk.hasRemaining() && !parts.isEmpty()) {
            ByteBuffer part = parts.getFirst();
            int length = Math.min(chunk.remaining(), part.remaining());
            chunk.put(part.slice(part.position(), length));
            part.position(part.position() + length);
            if (!part.hasRemaining()) {
                parts.removeFirst();
            }
        }
        byte[] bytes = new byte[chunk.position()];
        chunk.flip().get(bytes);
        return new ObjectStateChunk(service, fetch, number++, parts.isEmpty(), bytes);
    }
}
