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

/** Limits the number of calls in progress, and the memory of their requests. Event loop. */
final class CallLimit {

    /**
     * Small requests always pass, because they renew leases and take locks. The number of calls limits their memory.
     */
    private static final int SMALL_REQUEST_BYTES = 256;

    private static final int SMALL_REQUEST_OPERATIONS = 8;

    /** An operation of a transaction may have five bytes on the wire, but it becomes several objects. */
    private static final int OPERATION_BYTES = 256;

    private final String clients;
    private final int callsLimit;
    private final long bytesLimit;
    private final Function<Credentials, EtcdError> refusal;
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /** Each set has the oldest call first. */
    private final Map<SocketAddress, Set<Call>> callsByPeer = new HashMap<>();

    private int calls;
    private long bytes;

    /**
     * @param clients names the clients that share this limit, for the log
     * @param refusal the error for a client that exceeds a limit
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
     * If the limit is reached, ends the oldest call of the busiest connection. That connection must have at least two
     * calls more than the new call's.
     */
    void makeRoomFor(Call call) {
        if (calls >= callsLimit) {
            Set<Call> busiest = reportBusiest();
            if (busiest.size() > callsByPeer.getOrDefault(call.peer(), Set.of()).size() + 1) {
                // The call may have begun to execute, and this error leaves its outcome open.
                busiest.iterator().next().close(EtcdError.TIMEOUT.status());
            }
        }
    }

    /** Counts a call until it ends. Throws etcd's error if there are too many. */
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

    /** One call. */
    final class Entry {

        private final Call call;
        private long size;

        private Entry(Call call) {
            this.call = call;
        }

        /**
         * Counts a request until the call gets its next one, or is released. Throws etcd's error if there is no room
         * for it.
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
