package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consort.ConsortException;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Copies archives between members with direct messages, which bypass the log. The receiver pulls, so its disk sets the pace. Thread-safe. */
public final class CheckpointTransfer implements AutoCloseable {

    private static final int CHUNK_BYTES = 256 << 10;
    private static final int WINDOW_CHUNKS = 8;
    private static final int MAX_READS = 1024;
    private static final int MAX_COPIES = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long SLOWEST_BYTES_PER_SECOND = 256 << 10;

    /** A request has its type, the name of an archive, and a number. */
    private enum Request {
        /** Returns the chunk at an offset. */
        READ,
        /** Fetches an archive of a size from the sender. */
        COPY,
        /** Deletes the archive if it is damaged. */
        VERIFY
    }

    private final Messenger messenger;
    private final CheckpointStore store;
    private final Registration receiver;
    // Copies wait for reads at other members, so the two can't share threads.
    private final ExecutorService reads = pool(1, new ArrayBlockingQueue<>(MAX_READS));
    private final ExecutorService copies = pool(MAX_COPIES, new SynchronousQueue<>());

    /** Starts to answer the requests of other members. */
    public CheckpointTransfer(Group group, CheckpointStore store) {
        this.messenger = group.subject("consort.scheduler.checkpoints");
        this.store = store;
        this.receiver = messenger.registerReceiver(this::receive);
    }

    private static ExecutorService pool(int threads, BlockingQueue<Runnable> queue) {
        return new ThreadPoolExecutor(
                0, threads, 1, TimeUnit.MINUTES, queue, task -> Daemons.create(task, "consort-checkpoint-transfer"));
    }

    /** Returns when a member has a verified copy of this member's archive on its disk. */
    public void copyTo(Member member, ArchiveId id, long bytes) throws IOException, InterruptedException {
        await(messenger
                .to(member)
                .ask(request(Request.COPY, id, bytes), TIMEOUT.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND)));
    }

    /** Returns when this member has a verified copy: its own, or that of the first holder whose copy is intact. */
    public void fetch(ArchiveId id, long bytes, List<MemberId> holders) throws IOException, InterruptedException {
        IOException failure = new IOException("no member has an intact copy");
        try {
            if (store.verify(id)) {
                return;
            }
        } catch (IOException unreadable) {
            failure = unreadable;
        }
        for (MemberId holder : holders) {
            try {
                if (store.add(id, bytes, out -> pull(holder, id, bytes, out))) {
                    return;
                }
                // Only the holder can tell whether its disk is at fault. If this message is lost, the next fetch
                // repeats it.
                var unused = messenger.to(holder).ask(request(Request.VERIFY, id, 0), TIMEOUT);
                failure = new IOException("the copy from " + holder.name() + " is damaged");
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private void pull(MemberId holder, ArchiveId id, long bytes, OutputStream out)
            throws IOException, InterruptedException {
        Queue<CompletableFuture<ByteBuffer>> window = new ArrayDeque<>();
        long offset = 0;
        while (offset < bytes || !window.isEmpty()) {
            if (offset < bytes && window.size() < WINDOW_CHUNKS) {
                window.add(messenger.to(holder).ask(request(Request.READ, id, offset), TIMEOUT));
                offset += CHUNK_BYTES;
            } else {
                out.write(ByteReader.of(await(window.remove())).getRest(CHUNK_BYTES));
            }
        }
    }

    private static ByteBuffer request(Request type, ArchiveId id, long number) {
        return ByteBuffer.wrap(new ByteWriter()
                .putByte(type.ordinal())
                .putText(id.fileName())
                .putLong(number)
                .toBytes());
    }

    /** Waits for a request to the group, and reports its failure like that of a disk. */
    public static <T> T await(CompletableFuture<T> request) throws IOException, InterruptedException {
        try {
            Blocking.await(request, Long.MAX_VALUE);
            return Blocking.join(request);
        } catch (CompletionException e) {
            throw new IOException(
                    e.getCause() instanceof ConsortException failure ? failure.detail() : e.getMessage(), e);
        }
    }

    private void receive(DirectMessage message) {
        try {
            ByteReader in = ByteReader.of(message.payload());
            Request type = in.getEnum(Request.values());
            ArchiveId id = ArchiveId.read(in);
            long number = in.getCounter();
            in.atEnd();
            (type == Request.READ ? reads : copies).execute(() -> answer(message, type, id, number));
        } catch (MalformedException e) {
            message.reject(e.getMessage());
        } catch (RejectedExecutionException e) {
            message.reject("too many checkpoints are being copied");
        }
    }

    private void answer(DirectMessage message, Request type, ArchiveId id, long number) {
        try {
            byte[] reply = {};
            switch (type) {
                case READ -> reply = store.read(id, number, CHUNK_BYTES);
                case COPY -> fetch(id, number, List.of(message.sender()));
                case VERIFY -> store.verify(id);
            }
            message.reply(ByteBuffer.wrap(reply));
        } catch (IOException e) {
            message.reject(CheckpointFiles.explain(e));
        } catch (MalformedException e) {
            message.reject(e.getMessage());
        } catch (InterruptedException e) {
            message.reject("its scheduler was stopped");
        }
    }

    @Override
    public void close() {
        receiver.close();
        reads.shutdown();
        copies.shutdownNow();
    }
}
