package org.consort.etcd;

import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Limits the number of calls in progress, and the memory that their requests use. Runs on the event loop. */
final class CallLimit {

    /**
     * Requests up to this size are exempt from the memory limit, because they renew leases and acquire locks. The limit
     * on the number of calls bounds their memory.
     */
    private static final int SMALL_REQUEST_BYTES = 256;

    private static final int SMALL_REQUEST_OPERATIONS = 8;

    /**
     * The memory that is counted for each operation of a transaction. An operation may take only five bytes on the
     * wire, but it is parsed into several objects.
     */
    private static final int OPERATION_BYTES = 256;

    private final String clients;
    private final int callsLimit;
    private final long bytesLimit;
    private final Function<Credentials, EtcdError> refusal;
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /** The calls in progress of each connection, oldest first. */
    private final Map<SocketAddress, Set<Call>> callsByPeer = new HashMap<>();

    private int calls;
    private long bytes;

    /**
     * Creates a limit on the number of calls and the bytes of their requests.
     *
     * @param clients a description of the clients that share this limit, for log messages
     * @param refusal returns the error for a client that exceeds a limit
     */
    CallLimit(String clients, int callsLimit, long bytesLimit, Function<Credentials, EtcdError> refusal) {
        this.clients = clients;
        this.refusal = refusal;
        this.callsLimit = callsLimit;
        this.bytesLimit = bytesLimit;
    }

    List<Call> calls() {
        return callsByPeer.values().stream().flatMap(Set::stream).toList();
    }

    boolean hasCalls(SocketAddress peer) {
        return callsByPeer.containsKey(peer);
    }

    /**
     * If the limit on calls is reached, ends the oldest call of the connection with the most calls, but only if that
     * connection has at least two more calls than the new call's connection.
     */
    void makeRoomFor(Call call) {
        if (calls >= callsLimit) {
            Set<Call> busiest = reportBusiest();
            if (busiest.size() > callsByPeer.getOrDefault(call.peer(), Set.of()).size() + 1) {
                // The call may have started to execute, so use an error that tells the client that the outcome is
                // unknown.
                busiest.iterator().next().close(EtcdError.TIMEOUT.status());
            }
        }
    }

    /** Counts a call until it ends. Throws the etcd error for rejected calls if the limit on calls is reached. */
    Entry admit(Call call) {
        if (calls >= callsLimit) {
            reportBusiest();
            throw refusal.apply(call.credentials()).exception();
        }
        Entry entry = new Entry(call);
        Set<Call> ofPeer = callsByPeer.computeIfAbsent(call.peer(), peer -> new LinkedHashSet<>());
        ofPeer.add(call);
        calls++;
        call.whenEnded(() -> {
            ofPeer.remove(call);
            if (ofPeer.isEmpty()) {
                callsByPeer.remove(call.peer());
            }
            calls--;
        });
        call.whenReleased(() -> bytes -= entry.size);
        return entry;
    }

    private Set<Call> reportBusiest() {
        var busiest = Collections.max(
                callsByPeer.entrySet(),
                Comparator.comparingInt(each -> each.getValue().size()));
        warnings.warn(
                "some calls fail, because {} have reached their limit of {} calls. The connection of {} has {}: fix or block that client",
                clients,
                callsLimit,
                busiest.getKey(),
                busiest.getValue().size());
        return busiest.getValue();
    }

    /** Tracks the memory of one call's current request. */
    final class Entry {

        private final Call call;
        private long size;

        private Entry(Call call) {
            this.call = call;
        }

        /**
         * Counts a request against the memory limit until the call receives its next request or is released. Throws the
         * etcd error for rejected calls if the request exceeds the limit.
         */
        void hold(int requestBytes, long operations) {
            bytes -= size;
            size = requestBytes + OPERATION_BYTES * operations;
            bytes += size;
            if (bytes > bytesLimit && (requestBytes > SMALL_REQUEST_BYTES || operations > SMALL_REQUEST_OPERATIONS)) {
                warnings.warn(
                        "refusing a request of {}, because the requests of {} may hold only {} KiB: send fewer at a time, or raise 'buffers.limit.mb'",
                        call.peer(),
                        clients,
                        bytesLimit >> 10);
                throw refusal.apply(call.credentials()).exception();
            }
        }
    }
}
