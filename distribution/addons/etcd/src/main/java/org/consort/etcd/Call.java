package org.consort.etcd;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One call of a client, over gRPC or JSON. Event loop. */
abstract class Call {

    /** A large response is encoded in chunks of this size, plus at most one row. */
    static final int CHUNK_BYTES = 64 << 10;

    private final Channel channel;
    private final EventLoop loop;
    private final SocketAddress peer;
    private final Credentials credentials;
    private final boolean requiresLeader;
    private final List<Runnable> endListeners = new ArrayList<>();
    private final Deque<Runnable> readyListeners = new ArrayDeque<>();
    private final Deque<Runnable> sentListeners = new ArrayDeque<>(0);

    /** The response that is being sent in chunks, and those that follow it. */
    private final Deque<Response.Cursor> unsent = new ArrayDeque<>(0);

    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);
    private long sentBytes;
    private boolean isWaiting;
    private boolean isEnded;

    /** Implements one call. What a method throws ends the call. */
    interface Handler<Q> {

        /** Gets the next request. A handler of a stream gets a further one only after {@link Call#requestMore}. */
        void onRequest(Q request);

        /** The client has sent its last request. */
        default void onHalfClose() {}
    }

    Call(Channel channel, SocketAddress peer, Credentials credentials, boolean requiresLeader) {
        this.channel = channel;
        this.loop = channel.eventLoop();
        this.peer = peer;
        this.credentials = credentials;
        this.requiresLeader = requiresLeader;
    }

    protected abstract void write(Message response);

    /** Prepares for a response in chunks, and then runs the task. */
    protected abstract void beginChunks(Response<?> response, Runnable then);

    protected abstract Response.Encoder encoder(ByteBuf chunk);

    /** The future completes when the socket has taken the chunk. */
    protected abstract ChannelFuture writeChunk(ByteBuf chunk);

    protected abstract void finish(Status status);

    /** Lets the client's next request through. */
    protected abstract void requestOne();

    protected abstract boolean isWritable();

    /** False if the client has not read enough of the previous responses. */
    final boolean isReady() {
        return !isSending() && isWritable();
    }

    /** Whether a response in chunks is incomplete. */
    final boolean isSending() {
        return !unsent.isEmpty();
    }

    /** The size of the chunks that were sent since the last call. */
    final long takeSentBytes() {
        long bytes = sentBytes;
        sentBytes = 0;
        return bytes;
    }

    /** Closes the client's connection, with all its calls. */
    final void disconnect() {
        BufferLimit.close(channel);
    }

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

    /** Exempts the call from the timeout of requests, because it is a stream, or waits for other clients. */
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
        send(Response.of(response));
    }

    /** A response with items is sent in chunks, as fast as the client reads them. The call is not ready meanwhile. */
    final void send(Response<?> response) {
        if (isEnded) {
            return;
        }
        if (!isSending() && !response.hasItems()) {
            write(response.head());
            return;
        }
        unsent.add(new Response.Cursor(response));
        if (unsent.size() == 1) {
            beginChunks(response, this::sendChunk);
        }
    }

    /** Sends the only response, and ends the call. */
    final void respond(Response<?> response) {
        send(response);
        whenSent(() -> close(Status.OK));
    }

    /**
     * Runs a task when no response in chunks is incomplete, or the call has ended. It precedes the tasks of
     * {@link #whenReady}.
     */
    final void whenSent(Runnable task) {
        sentListeners.add(task);
        sent();
    }

    private void sent() {
        while (!isSending() && !sentListeners.isEmpty()) {
            sentListeners.remove().run();
        }
    }

    private void sendChunk() {
        Response.Cursor cursor = unsent.element();
        if (cursor.isAtEnd()) {
            unsent.remove();
            if (isSending()) {
                beginChunks(unsent.element().whole(), this::sendChunk);
            } else {
                sent();
                ready();
            }
            return;
        }
        ByteBuf chunk = channel.alloc().buffer();
        Response.Encoder encoder = encoder(chunk);
        while (!cursor.isAtEnd() && chunk.readableBytes() < CHUNK_BYTES) {
            cursor.advance(encoder);
        }
        int bytes = chunk.readableBytes();
        writeChunk(chunk).addListener(written -> {
            // A write fails only if the client is gone, which ends the call.
            if (written.isSuccess()) {
                sentBytes += bytes;
                // Unlike execute, this lets the loop serve other connections first.
                loop.schedule(() -> run(this::sendChunk), 0, TimeUnit.NANOSECONDS);
            }
        });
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

    /**
     * Like {@link #whenEnded}, but also waits for the call's write, which keeps the request in memory even if the
     * client has given up.
     */
    final void whenReleased(Runnable task) {
        whenEnded(() -> {
            if (lastWrite.isDone()) {
                task.run();
            } else {
                lastWrite.whenCompleteAsync((result, failure) -> task.run(), loop);
            }
        });
    }

    /** Like {@link #await}, for a write. */
    final <T> void awaitWrite(CompletableFuture<T> write, Consumer<T> then) {
        lastWrite = write;
        await(write, then);
    }

    /** Continues on the event loop with the result of a request. A failure ends the call. Any thread. */
    final <T> void await(CompletableFuture<T> request, Consumer<T> then) {
        request.whenCompleteAsync(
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
            unsent.clear();
            endListeners.forEach(Runnable::run);
            sent();
        }
    }
}
