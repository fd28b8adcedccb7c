package org.consort.etcd;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of the rows that large responses refer to. A response shares its rows with the database, but keeps
 * them in memory if they are deleted before the client has read the response. Requests that do not fit into the budget
 * wait, and their connections are served round-robin. Runs on the event loop.
 *
 * <p>The budget has one half for smaller responses and one for larger responses, so that the read of one large value
 * never waits for a huge range. A response that exceeds its half is sent while no other response uses that half.
 */
final class ResponseBudget {

    /** The size to reserve for a response whose size is not known in advance. It exceeds every budget. */
    static final long UNKNOWN_BYTES = 1L << 40;

    /** A connection is slow if it reads less than {@link #PROGRESS_BYTES} in this time. */
    static final int PROGRESS_SECONDS = 5;

    static final int PROGRESS_BYTES = 1 << 20;

    /**
     * How many times the database's history may be completely replaced by newer writes while a connection holds more
     * than twice the budget. After that, the connection is closed.
     */
    static final int MAX_HISTORIES = 2;

    private final long halfBytes;
    private final EventBudget events;
    private final Half smaller = new Half();
    private final Half larger = new Half();
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /**
     * The revision at which the history was last found to be replaced. The history counts as replaced again once its
     * oldest revision is later than this one.
     */
    private long historyMark;

    private record Waiting(long bytes, Runnable then) {}

    ResponseBudget(long limitBytes, long eventBytes) {
        this.halfBytes = limitBytes / 2;
        this.events = new EventBudget(eventBytes);
    }

    EventBudget events() {
        return events;
    }

    /**
     * Reserves memory for a call in place of its previous reservation, and returns true if there is room. Otherwise
     * returns false, and runs the task once the memory has been reserved. The caller must not keep any rows while it
     * waits.
     */
    boolean holdOrWait(Call call, long bytes, Runnable then) {
        Half half = halfFor(bytes);
        boolean hasTurn = half.remove(call);
        (half == smaller ? larger : smaller).release(call);
        Connection connection = half.connectionOf(call);
        boolean holds = hasTurn ? half.hasRoom(bytes) : half.isFreeFor(connection, bytes);
        if (holds) {
            half.hold(call, bytes);
        } else {
            connection.waiting.put(call, new Waiting(bytes, then));
        }
        half.admit();
        return holds;
    }

    /** Reserves memory for a response that is already in memory, even if that exceeds the budget. */
    void hold(Call call, long bytes) {
        release(call);
        halfFor(bytes).hold(call, bytes);
    }

    /** Releases the memory that is reserved for a call, or removes the call from the queue. */
    void release(Call call) {
        smaller.release(call);
        larger.release(call);
    }

    /** Returns true if the call has reserved memory or is waiting for memory. */
    boolean contains(Call call) {
        return smaller.contains(call) || larger.contains(call);
    }

    /**
     * Closes slow connections if their memory is needed. Called once a second.
     *
     * @param isJoining whether the node may be receiving a state transfer. The memory is then needed, because a
     *     response keeps the old table in memory
     */
    void closeSlowReaders(boolean isJoining) {
        smaller.closeSlowReaders(isJoining);
        larger.closeSlowReaders(isJoining);
    }

    /**
     * Closes connections that read a huge response so slowly that writes may have replaced its rows. Otherwise the heap
     * might have to hold two full copies of the store. Because the size of the history is limited, its turnover serves
     * as a measure of how much has been written. Called once a second.
     */
    void closeOvertakenReaders(long oldestRevision, long revision) {
        if (oldestRevision <= historyMark) {
            return;
        }
        historyMark = revision;
        for (Connection connection : List.copyOf(larger.connections.values())) {
            if (connection.heldBytes > 4 * halfBytes && ++connection.histories > MAX_HISTORIES) {
                connection.close("is still reading a huge response whose rows may have been replaced");
            }
        }
    }

    private Half halfFor(long bytes) {
        return bytes <= halfBytes / 4 ? smaller : larger;
    }

    /** The calls of one connection that hold or wait for memory in one half of the budget. */
    private final class Connection {

        private final Map<Call, Long> holders = new HashMap<>();
        private final Map<Call, Waiting> waiting = new LinkedHashMap<>();
        private long heldBytes;
        private long readBytes;
        private int slowSeconds;
        private int histories;

        void close(String why) {
            Call call = holders.keySet().iterator().next();
            warnings.warn(
                    "closing the connection of {}, which {}, because the memory is needed: fix the client, or let it read ranges in parts",
                    call.peer(),
                    why);
            call.disconnect();
        }

        /**
         * Returns true if the connection may reserve more memory. Except for a single response, a connection may use
         * only part of the budget, to leave room for other connections.
         */
        boolean mayAdd(long bytes) {
            return holders.isEmpty() || heldBytes + bytes <= halfBytes / 2;
        }

        boolean wantsTurn() {
            return !waiting.isEmpty()
                    && mayAdd(waiting.values().iterator().next().bytes());
        }

        void countSecond() {
            holders.keySet().forEach(call -> readBytes += call.takeSentBytes());
            slowSeconds++;
            if (readBytes >= PROGRESS_BYTES || holders.keySet().stream().noneMatch(Call::isSending)) {
                readBytes = 0;
                slowSeconds = 0;
            }
        }
    }

    private final class Half {

        /** The connections that hold or wait for memory, in the order in which they will be served. */
        private final Map<SocketAddress, Connection> connections = new LinkedHashMap<>();

        private long heldBytes;

        Connection connectionOf(Call call) {
            return connections.computeIfAbsent(call.peer(), peer -> new Connection());
        }

        boolean contains(Call call) {
            Connection connection = connections.get(call.peer());
            return connection != null && (connection.holders.containsKey(call) || connection.waiting.containsKey(call));
        }

        boolean hasRoom(long bytes) {
            return heldBytes == 0 || heldBytes + bytes <= halfBytes;
        }

        boolean isFreeFor(Connection connection, long bytes) {
            return hasRoom(bytes)
                    && connection.waiting.isEmpty()
                    && connection.mayAdd(bytes)
                    && connections.values().stream().noneMatch(Connection::wantsTurn);
        }

        void hold(Call call, long bytes) {
            Connection connection = connectionOf(call);
            connection.holders.put(call, bytes);
            connection.heldBytes += bytes;
            heldBytes += bytes;
            connections.remove(call.peer());
            connections.put(call.peer(), connection);
        }

        boolean remove(Call call) {
            if (!contains(call)) {
                return false;
            }
            Connection connection = connectionOf(call);
            long bytes = connection.holders.getOrDefault(call, 0L);
            connection.holders.remove(call);
            connection.waiting.remove(call);
            connection.readBytes += call.takeSentBytes();
            connection.heldBytes -= bytes;
            if (connection.holders.isEmpty()) {
                connection.histories = 0;
            }
            heldBytes -= bytes;
            if (connection.holders.isEmpty() && connection.waiting.isEmpty()) {
                connections.remove(call.peer());
            }
            return true;
        }

        void release(Call call) {
            if (remove(call)) {
                admit();
            }
        }

        void admit() {
            while (true) {
                Connection next = connections.values().stream()
                        .filter(Connection::wantsTurn)
                        .findFirst()
                        .orElse(null);
                if (next == null) {
                    return;
                }
                Call call = next.waiting.keySet().iterator().next();
                Waiting request = next.waiting.values().iterator().next();
                if (!hasRoom(request.bytes())) {
                    return;
                }
                next.waiting.remove(call);
                hold(call, request.bytes());
                call.loop().execute(() -> call.run(request.then()));
            }
        }

        void closeSlowReaders(boolean isJoining) {
            boolean isNeeded = isJoining
                    || heldBytes > halfBytes
                    || connections.values().stream().anyMatch(each -> !each.waiting.isEmpty());
            for (Connection connection : List.copyOf(connections.values())) {
                connection.countSecond();
                if (isNeeded && connection.slowSeconds > PROGRESS_SECONDS) {
                    connection.close("has read less than " + (PROGRESS_BYTES >> 10) + " KiB of its large responses in "
                            + PROGRESS_SECONDS + " s");
                }
            }
        }
    }
}
