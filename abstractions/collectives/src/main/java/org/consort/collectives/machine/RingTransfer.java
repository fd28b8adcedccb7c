package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consort.Outcome;
import org.consort.collectives.machine.Operation.Kind;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Moves the data of one large operation between the members, in chunks. Each chunk travels on its own, so all links
 * work at the same time.
 *
 * <p>With n members, a chunk makes n - 1 hops around the ring. In a reduction, each member combines it with its own
 * data on the way. For {@code allReduce}, the chunks start at different members, and make another n - 1 hops to
 * distribute the result. So a member sends less than twice its data, however many members there are (Patarasuk and
 * Yuan, 2009). {@code gather} and {@code scatter} send directly, since the root's link limits them anyway. Runs on the
 * callback thread.
 */
final class RingTransfer {

    interface Output {

        /** Sends a chunk and passes the outcome to {@code then}. A retryable failure is reported only after a delay. */
        void send(int rank, Consumer<ByteWriter> chunk, Consumer<Outcome<Void>> then);

        /** Reports that this member has received its complete result. The member may still have chunks to send. */
        void received();

        void failed(String why);
    }

    private static final int CHUNK_BYTES = 128 << 10;
    private static final int IN_FLIGHT_LIMIT = 16;

    /**
     * A range of an array that is to be sent.
     *
     * @param owner the rank that contributed the array, if the operation gathers
     * @param hop the number of this hop around the ring, starting at 1
     */
    private record Chunk(int to, int owner, int offset, int length, int hop) {}

    private final LocalCommunicator on;
    private final Ranks ranks;
    private final int rank;
    private final LocalCommunicator.Call<?> call;
    private final Operation operation;
    private final Output output;
    private final int ringHops;

    /** The data arrays, indexed by the rank that contributed them. Only gather operations have more than one array. */
    private final List<Elements> arrays = new ArrayList<>();

    /** For {@code scatter}, the byte offset in the root's array at which this member's part begins. */
    private final int base;

    private final Deque<Chunk> unsent = new ArrayDeque<>();
    private int inFlight;
    private long missingBytes;
    private boolean isStopped;

    RingTransfer(LocalCommunicator on, LocalCommunicator.Call<?> call, Map<Integer, Contribution> all, Output output) {
        this.on = on;
        this.ranks = on.ranks;
        this.rank = on.rank();
        this.call = call;
        this.operation = call.operation;
        this.output = output;
        this.ringHops = all.size() - 1;
        boolean isRoot = rank == operation.root();
        int rootBytes =
                operation.hasRoot() ? requireNonNull(all.get(operation.root())).length() : 0;
        this.base = operation.kind() == Kind.SCATTER && !isRoot ? partOffset(rootBytes, rank) : 0;
        switch (operation.kind()) {
            case BROADCAST -> expect(isRoot, rootBytes);
            case SCATTER -> expect(isRoot, partOffset(rootBytes, rank + 1) - base);
            case GATHER, ALL_GATHER -> {
                boolean collects = isRoot || operation.kind() == Kind.ALL_GATHER;
                IntStream.range(0, ranks.size())
                        .forEach(owner -> expect(
                                owner == rank,
                                collects && all.containsKey(owner)
                                        ? all.get(owner).length()
                                        : 0));
            }
            case REDUCE, ALL_REDUCE -> {
                arrays.add(call.data);
                missingBytes = ringHops > 0 && (isRoot || operation.kind() == Kind.ALL_REDUCE) ? call.data.length() : 0;
            }
            case BARRIER -> throw new IllegalArgumentException("a barrier with data");
        }
    }

    private void expect(boolean isOwn, int bytes) {
        on.tooLarge(missingBytes + (isOwn ? 0 : bytes)).ifPresent(why -> {
            throw new IllegalStateException(why);
        });
        arrays.add(isOwn ? call.data : Elements.zeros(operation.type(), bytes));
        missingBytes += isOwn ? 0 : bytes;
    }

    private int partOffset(int bytes, int of) {
        return operation.partOffset(bytes, of, ranks.size());
    }

    /** Starts the transfer by sending the chunks that originate at this member. */
    void begin() {
        int root = operation.root();
        int bytes = call.data.length();
        switch (operation.kind()) {
            case BROADCAST -> enqueue(ranks.after(rank), 0, 0, bytes);
            case SCATTER ->
                ranks.members()
                        .keySet()
                        .forEach(to -> enqueue(to, 0, partOffset(bytes, to), partOffset(bytes, to + 1)));
            case GATHER -> enqueue(root, rank, 0, bytes);
            case ALL_GATHER -> enqueue(ranks.after(rank), rank, 0, bytes);
            case REDUCE -> enqueue(ranks.after(rank), 0, 0, rank == ranks.after(root) ? bytes : 0);
            case ALL_REDUCE -> {
                int position = List.copyOf(ranks.members().keySet()).indexOf(rank);
                enqueue(
                        ranks.after(rank),
                        0,
                        operation.partOffset(bytes, position, ringHops + 1),
                        operation.partOffset(bytes, position + 1, ringHops + 1));
            }
            case BARRIER -> {}
        }
        sendSome();
        if (missingBytes == 0) {
            finish();
        }
    }

    private void enqueue(int to, int owner, int from, int until) {
        for (int offset = from; offset < until && to != rank; offset += CHUNK_BYTES) {
            unsent.add(new Chunk(to, owner, offset, Math.min(CHUNK_BYTES, until - offset), 1));
        }
    }

    void received(ByteReader in) {
        int owner = in.getInt(0, arrays.size() - 1);
        int offset = in.getInt() - base;
        int hop = in.getInt(1, 2 * ringHops);
        ByteBuffer bytes = in.getRestView();
        int length = bytes.remaining();
        if (operation.reduces() && hop <= ringHops) {
            arrays.get(owner).combine(operation.reduction(), offset, bytes);
        } else {
            arrays.get(owner).set(offset, bytes);
        }
        if (hop < hops()) {
            unsent.add(new Chunk(ranks.after(rank), owner, offset, length, hop + 1));
            sendSome();
        }
        if (!operation.reduces() || hop >= ringHops) {
            missingBytes -= length;
            if (missingBytes == 0) {
                finish();
            }
        }
    }

    private int hops() {
        return switch (operation.kind()) {
            case ALL_REDUCE -> 2 * ringHops;
            case BROADCAST, ALL_GATHER, REDUCE -> ringHops;
            case GATHER, SCATTER, BARRIER -> 1;
        };
    }

    private void finish() {
        boolean isRoot = rank == operation.root();
        call.prepare(
                switch (operation.kind()) {
                    case SCATTER -> isRoot ? List.of(operation.part(call.data, rank, ranks.size())) : arrays;
                    case GATHER -> isRoot ? arrays : List.of();
                    case REDUCE -> isRoot ? arrays : List.of(operation.noElements());
                    case BROADCAST, ALL_GATHER, ALL_REDUCE, BARRIER -> arrays;
                });
        output.received();
    }

    private void sendSome() {
        while (!isStopped && inFlight < IN_FLIGHT_LIMIT && !unsent.isEmpty()) {
            Chunk chunk = unsent.remove();
            inFlight++;
            output.send(chunk.to(), out -> write(chunk, out), outcome -> sent(chunk, outcome));
        }
    }

    private void write(Chunk chunk, ByteWriter out) {
        out.putInt(chunk.owner()).putInt(chunk.offset()).putInt(chunk.hop());
        arrays.get(chunk.owner()).appendTo(out.room(chunk.length()), chunk.offset(), chunk.length());
    }

    private void sent(Chunk chunk, Outcome<Void> outcome) {
        inFlight--;
        if (outcome instanceof Outcome.NotExecuted<?> refusal && refusal.reason() == Outcome.Reason.BUSY) {
            unsent.addFirst(chunk);
        } else if (outcome instanceof Outcome.Failure<?> failure && !isStopped) {
            stop();
            output.failed(failure.detail());
        }
        sendSome();
    }

    void stop() {
        isStopped = true;
    }
}
