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

/** One call from a client, over gRPC or JSON. Must be used on the event loop. */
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

    /** The response that is currently being sent in chunks, followed by the responses that are queued behind it. */
    private final Deque<Response.Cursor> unsent = new ArrayDeque<>(0);

    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);
    private long sentBytes;
    private boolean isWaiting;
    private boolean isEnded;
    private volatile boolean isAbandoned;

    /** Implements one call. An exception from any of its methods ends the call. */
    interface Handler<Q> {

        /**
         * Handles the next request. The handler of a stream receives another request only after it calls
         * {@link Call#requestMore}.
         */
        void onRequest(Q request);

        /** Called when the client has sent its last request. */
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

    /** Prepares the transport for sending a response in chunks, and then runs the task. */
    protected abstract void beginChunks(Response<?> response, Runnable then);

    protected abstract Response.Encoder encoder(ByteBuf chunk);

    /** Writes one chunk of a response. The future completes when the chunk has been written to the socket. */
    protected abstract ChannelFuture writeChunk(ByteBuf chunk);

    protected abstract void finish(Status status);

    /** Asks the transport to deliver the client's next request. */
    protected abstract void requestOne();

    protected abstract boolean isWritable();

    /**
     * Returns true if another response can be sent now, and false while the client has not read enough of the previous
     * responses.
     */
    final boolean isReady() {
        return !isSending() && isWritable();
    }

    /** Returns true while a chunked response has not been sent completely. */
    final boolean isSending() {
        return !unsent.isEmpty();
    }

    /** Returns the number of bytes sent in chunks since the previous invocation of this method. */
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

    /** Returns the client's address. */
    final SocketAddress peer() {
        return peer;
    }

    final Credentials credentials() {
        return credentials;
    }

    /** Returns true if the client prefers an error to waiting while this node is cut off from the majority. */
    final boolean requiresLeader() {
        return requiresLeader;
    }

    /** Exempts the call from the request timeout. Used for streams, and for calls that wait for other clients. */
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

    /**
     * Sends a response. A response with items is sent in chunks, as fast as the client reads them, and the call is not
     * ready until the last chunk is sent.
     */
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
     * Runs a task as soon as all chunked responses have been sent, or the call has ended. The task runs before the
     * tasks of {@link #whenReady}.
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
            // A write fails only if the client has disconnected, which ends the call anyway.
            if (written.isSuccess()) {
                sentBytes += bytes;
                // Unlike execute(), schedule() lets the event loop serve other connections first.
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

    /** Accepts one more request from the stream, as soon as the client has read enough of the previous responses. */
    final void requestMore() {
        whenReady(this::requestOne);
    }

    final void whenReady(Runnable task) {
        readyListeners.add(task);
        ready();
    }

    /** Runs a task when the call is closed or the client disconnects. */
    final void whenEnded(Runnable task) {
        if (isEnded) {
            task.run();
        } else {
            endListeners.add(task);
        }
    }

    /**
     * Like {@link #whenEnded}, but also waits for the call's database write, which keeps the request in memory even if
     * the client has cancelled the call.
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

    /**
     * Like {@link #await}, but also records the future as the call's database write, for which {@code whenReleased}
     * waits.
     */
    final <T> void awaitWrite(CompletableFuture<T> write, Consumer<T> then) {
        lastWrite = write;
        await(write, then);
    }

    /**
     * Passes the result of a request to {@code then} on the event loop. If the request fails, ends the call with the
     * error. May be called from any thread.
     */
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
            if (!isEnded && !isAbandoned) {
                task.run();
            }
        } catch (RuntimeException | LinkageError e) {
            // Closing may run out of memory.
            abandon();
            close(EtcdError.statusOf(e));
        } catch (OutOfMemoryError e) {
            abandon();
        }
    }

    /**
     * Stops a call that has lost a step, so that a watch sends nothing after a missing event. The periodic check then
     * closes its connection. Needs no memory, and may be called from any thread.
     */
    final void abandon() {
        isAbandoned = true;
    }

    final boolean isAbandoned() {
        return isAbandoned;
    }

    /**
     * Runs the tasks that wait for the call to become ready. Called when the transport's send buffer may have room
     * again.
     */
    final void ready() {
        while (!isEnded && !readyListeners.isEmpty() && isReady()) {
            run(readyListeners.remove());
        }
    }

    /**
     * Marks the call as ended and releases its resources. The transport calls this method when the client disconnects.
     */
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
