package org.consort.etcd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consort.internal.ClientConnection;
import org.consort.internal.ClientConnection.Owner;

/**
 * Finds out whether clients run as this node's user. The system's answer takes milliseconds, so it is not asked on the
 * event loop, and all connections that are waiting share one answer.
 */
final class OwnerLookup {
    /** Asks the system which of the clients run as this node's user; see {@link ClientConnection#owners}. */
    interface Owners extends Function<List<ClientConnection>, Map<ClientConnection, Owner>> {}

    private record Request(ClientConnection connection, CompletableFuture<Boolean> isOwn) {}

    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    private final Owners owners;
    private final Executor executor;

    OwnerLookup(Owners owners, Executor executor) {
        this.owners = owners;
        this.executor = executor;
    }

    /** The future fails if the system can't tell. The connection is then closed, so that its client opens another. */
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
            Map<ClientConnection, Owner> found =
                    owners.apply(requests.stream().map(Request::connection).toList());
            for (Request request : requests) {
                Owner owner = found.getOrDefault(request.connection(), Owner.UNKNOWN);
                if (owner == Owner.UNKNOWN) {
                    request.isOwn().completeExceptionally(new IOException("the client's user is unknown"));
                } else {
                    request.isOwn().complete(owner == Owner.OWN);
                }
            }
        }
    }
}
