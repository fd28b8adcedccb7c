package org.consort.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consort.internal.ClientConnection;

/**
 * Finds out whether clients run as this node's user. The system's answer takes milliseconds, so it is not asked on the
 * event loop, and all connections that are waiting share one answer.
 */
final class OwnerLookup {
    /** Asks the system which of the clients run as this node's user; see {@link ClientConnection#own}. */
    interface Owners extends Function<List<ClientConnection>, Set<ClientConnection>> {}

    private record Request(ClientConnection connection, CompletableFuture<Boolean> isOwn) {}

    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    private final Owners owners;
    private final Executor executor;

    OwnerLookup(Owners owners, Executor executor) {
        this.owners = owners;
        this.executor = executor;
    }

    CompletableFuture<Boolean> isOwn(ClientConnection connection) {
        Request request = new Request(connection, new CompletableFuture<>());
        waiting.add(request);
        executor.execute(this::answerAll);
        return request.isOwn();
    }

    private void answerAll() {
        List<Request> requests = new ArrayList<>();
        for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
            requests.add(next);
        }
        if (!requests.isEmpty()) {
            Set<ClientConnection> own =
                    owners.apply(requests.stream().map(Request::connection).toList());
            requests.forEach(request -> request.isOwn().complete(own.contains(request.connection())));
        }
    }
}
