package org.consort.etcd;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One call of a client, over gRPC or JSON. Event loop. */
abstract class Call {

    private final EventLoop loop;
    private final SocketAddress peer;
    private final Credentials credentials;
    private final boolean requiresLeader;
    private final List<Runnable> endListeners = new ArrayList<>();
    private final Deque<Runnable> readyListeners = new ArrayDeque<>();
    private boolean isWaiting;
    private boolean isEnded;

    /** Implements one call. What a method throws ends the call. */
    interface Handler<Q> {

        /** Gets the next request. A handler of a stream gets a further one only after {@link Call#requestMore}. */
        void onRequest(Q request);

        /** The client has sent its last request. */
        default void onHalfClose() {}
    }

    Call(EventLoop loop, SocketAddress peer, Credentials credentials, boolean requiresLeader) {
        this.loop = loop;
        this.peer = peer;
        this.credentials = credentials;
        this.requiresLeader = requiresLeader;
    }

    protected abstract void write(Message response);

    protected abstract void finish(Status status);

    /** Lets the client's next request through. */
    protected abstract void requestOne();

    /** False if the client has not read enough of the previous responses. */
    abstract boolean isReady();

    final EventLoop loop() {
        return loop;
    }

    /** The client's end of the connection. */
    final SocketAddress peer() {
        return peer;
    }

    final Credentials credentials() {
        return credentials;
    }

    /** Whether the client prefers an error to waiting at a node that is cut off. */
    final boolean requiresLeader() {
        return requiresLeader;
    }

    /** Exempts the call from the timeout of requests, because it waits for other clients. */
    final void beginWaiting() {
        isWaiting = true;
    }

    final boolean isWaiting() {
        return isWaiting;
    }

    final boolean isEnded() {
        return isEnded;
    }

    final void send(Message response) {
        if (!isEnded) {
            write(response);
        }
    }

    final void close(Status status) {
        if (!isEnded) {
            ended();
            finish(status);
        }
    }

    /** Accepts one more request of a stream, once the client reads its responses. */
    final void requestMore() {
        whenReady(this::requestOne);
    }

    final void whenReady(Runnable task) {
        readyListeners.add(task);
        ready();
    }

    /** Runs a task when the call is closed, or the client is gone. */
    final void whenEnded(Runnable task) {
        if (isEnded) {
            task.run();
        } else {
            endListeners.add(task);
        }
    }

    /** Continues on the event loop with the result of a request. A failure ends the call. Any thread. */
    final <T> void await(CompletableFuture<T> request, Consumer<T> then) {
        var unused = request.whenCompleteAsync(
                (result, failure) -> {
                    if (failure == null) {
                        run(() -> then.accept(result));
                    } else if (!isEnded) {
                        close(EtcdError.statusOf(failure));
                    }
                },
                loop);
    }

    /** Runs a task unless the call has ended. If the task throws, the call ends with that error. */
    final void run(Runnable task) {
        try {
            if (!isEnded) {
                task.run();
            }
        } catch (RuntimeException e) {
            close(EtcdError.statusOf(e));
        }
    }

    /** The transport may have room again. */
    final void ready() {
        while (!isEnded && !readyListeners.isEmpty() && isReady()) {
            run(readyListeners.remove());
        }
    }

    /** Releases what the call holds. The transport calls this when the client is gone. */
    final void ended() {
        if (!isEnded) {
            isEnded = true;
            readyListeners.clear();
            endListeners.forEach(Runnable::run);
        }
    }
}
