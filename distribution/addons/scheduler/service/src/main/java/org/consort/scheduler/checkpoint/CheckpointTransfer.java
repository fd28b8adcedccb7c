package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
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
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.internal.Digests;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Copies archives between members with direct messages, which bypass the log. The receiver pulls, so its disk sets the
 * pace. Thread-safe.
 */
public final class CheckpointTransfer implements AutoCloseable {

    private static final int CHUNK_BYTES = 256 << 10;
    private static final int WINDOW_CHUNKS = 8;
    private static final int MAX_READS = 1024;
    private static final int MAX_COPIES = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PATIENCE = Duration.ofSeconds(8);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long SYNC_BYTES_PER_SECOND = 100 << 20;
    private static final long SLOWEST_BYTES_PER_SECOND = 256 << 10;

    /**
     * The type of a request. A request consists of its type, the name of an archive, and a number, which is an offset
     * or a size.
     */
    private enum Request {
        /** Asks for the chunk at the given offset. */
        READ,
        /** Asks the receiver to fetch an archive of the given size from the sender. */
        COPY,
        /** Asks the receiver to verify its copy of the archive, and to delete the copy if it is damaged. */
        VERIFY
    }

    private final Messenger messenger;
    private final CheckpointStore store;
    private final Registration receiver;

    /** The time at which each node last requested a chunk. */
    private final Map<String, Long> readNanos = new ConcurrentHashMap<>();

    // Reads and copies need separate threads, because a copy waits for reads at other members and a shared pool could
    // deadlock.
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

    /**
     * Copies an archive from this member to another member. Returns true once that member has a verified copy on its
     * disk, or false if it has no scheduler.
     *
     * @param hasAlternative whether to give up early if the member stops requesting chunks, as happens if its disk
     *     hangs
     */
    public boolean copyTo(Member member, ArchiveId id, long bytes, boolean hasAlternative)
            throws IOException, InterruptedException {
        CompletableFuture<ByteBuffer> copied =
                messenger.to(member).ask(request(Request.COPY, id, bytes), timeout(bytes));
        long patienceNanos = PATIENCE.plusSeconds(bytes / SYNC_BYTES_PER_SECOND).toNanos();
        long beganNanos = System.nanoTime();
        while (hasAlternative && !Blocking.await(copied, POLL.toNanos())) {
            if (System.nanoTime() - Math.max(beganNanos, readNanos.getOrDefault(member.name(), beganNanos))
                    > patienceNanos) {
                throw new IOException("its copy makes no progress: check its disk");
            }
        }
        if (await(Outcome.of(copied)) instanceof Outcome.NotExecuted<?> refusal
                && refusal.reason() == Outcome.Reason.NO_SUCH_TARGET) {
            return false;
        }
        await(copied);
        return true;
    }

    /**
     * Reads an archive from its holders, which may include this member, and writes it to the stream. If a holder fails,
     * the read continues at the next holder. The last bytes are written only if the digest is correct. If the digest is
     * wrong, the holders that were used delete their copies if they are damaged, so a retry may succeed.
     */
    public void read(ArchiveId id, long bytes, List<MemberId> holders, OutputStream out)
            throws IOException, InterruptedException {
        Deque<MemberId> unused = new ArrayDeque<>(holders);
        Queue<CompletableFuture<ByteBuffer>> window = new ArrayDeque<>();
        MessageDigest digest = Digests.sha256();
        String failure = "no running member has a copy";
        for (long offset = 0; offset < bytes; ) {
            MemberId holder = unused.peek();
            if (holder == null) {
                throw new IOException(failure);
            }
            while (window.size() < WINDOW_CHUNKS && offset + (long) window.size() * CHUNK_BYTES < bytes) {
                window.add(ask(holder, Request.READ, id, offset + (long) window.size() * CHUNK_BYTES));
            }
            byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, bytes - offset)];
            try {
                ByteBuffer reply = await(window.remove());
                // A reply that is too short needs no check here, because it results in a wrong digest.
                reply.get(chunk, 0, Math.min(chunk.length, reply.remaining()));
            } catch (IOException e) {
                failure = unused.remove().name() + ": " + e.getMessage();
                window.clear();
                continue;
            }
            digest.update(chunk);
            offset += chunk.length;
            if (offset == bytes && !HexFormat.of().formatHex(digest.digest()).equals(id.sha256())) {
                throw damaged(id, bytes, holders.subList(0, holders.indexOf(holder) + 1));
            }
            out.write(chunk);
        }
    }

    /**
     * Asks each holder that was used to verify its copy, and returns the exception to throw. Only a holder can
     * determine whether its own copy is damaged.
     */
    private IOException damaged(ArchiveId id, long bytes, List<MemberId> used) throws InterruptedException {
        for (MemberId holder : used) {
            Blocking.await(messenger.to(holder).ask(request(Request.VERIFY, id, 0), timeout(bytes)), Long.MAX_VALUE);
        }
        return new IOException("the copy from " + used.get(used.size() - 1).name() + " is damaged");
    }

    private CompletableFuture<ByteBuffer> ask(MemberId holder, Request type, ArchiveId id, long number) {
        return messenger.to(holder).ask(request(type, id, number), TIMEOUT);
    }

    private static Duration timeout(long bytes) {
        return TIMEOUT.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND);
    }

    private void copyFrom(MemberId holder, ArchiveId id, long bytes) throws IOException, InterruptedException {
        if (!store.verify(id)) {
            store.add(id, bytes, out -> read(id, bytes, List.of(holder), out));
        }
    }

    private static ByteBuffer request(Request type, ArchiveId id, long number) {
        return ByteBuffer.wrap(new ByteWriter()
                .putByte(type.ordinal())
                .putText(id.fileName())
                .putLong(number)
                .toBytes());
    }

    /** Waits for a request to the group, and reports its failure as an {@code IOException}, like a disk failure. */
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
            if (type == Request.READ) {
                readNanos.put(message.sender().name(), System.nanoTime());
            }
            (type == Request.READ ? reads : copies).execute(() -> answer(message, type, id, number));
        } catch (MalformedException e) {
            message.reject(e.getMessage());
        } catch (RejectedExecutionException e) {
            message.reject("too many archives are being copied");
        }
    }

    private void answer(DirectMessage message, Request type, ArchiveId id, long number) {
        try {
            byte[] reply = {};
            switch (type) {
                case READ -> reply = store.read(id, number, CHUNK_BYTES);
                case COPY -> copyFrom(message.sender(), id, number);
                case VERIFY -> store.verify(id);
            }
            message.reply(ByteBuffer.wrap(reply));
        } catch (IOException e) {
            message.reject(JobDirectory.explain(e));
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
        try {
            store.endReads();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
