package org.consort.host.direct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consort.ConsortException;
import org.consort.DirectMessage;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.direct.RecordReader.Received;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.submission.SlabPool;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MalformedException;
import org.consort.spi.MemoryShare;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends and receives the direct messages between this member and one peer, for as long as that peer is in the view.
 *
 * <p>Three kinds of threads use a session. Callers append records to the {@link SendBuffer} under this object's lock.
 * The group's thread sends and receives bytes without that lock, so a large message does not delay it. The delivery
 * thread empties the inbox: it calls receivers and completes futures.
 *
 * <p>Flow control can't deadlock. Bytes keep flowing regardless of what receivers do, because the sender enforces the
 * limit when it accepts a message from its caller. Delivery from the inbox pauses only while too many bytes of replies
 * are waiting for the network.
 */
final class PeerSession implements ReceivedMessage.Answers {

    private static final Logger LOG = PlainTextLogger.of(PeerSession.class);
    private static final int REQUEST_LIMIT = 1 << 16;
    private static final long REPORT_BYTES = 256 << 10;
    private static final long QUEUED_REPLY_BYTES = 128 << 20;
    private static final int UNREACHABLE_SUSPICIONS = 5;
    private static final int DETAIL_LIMIT = 1000;
    private static final byte[] NO_SUBJECT = {};
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /**
     * The state that the sessions of a member share.
     *
     * @param delivery runs receivers and completes futures, one task at a time
     * @param deadlines all pending requests, ordered by deadline
     * @param wake wakes the group's thread so that it sends the appended records
     */
    record Shared(
            MemberContext context,
            Map<String, Consumer<DirectMessage>> receivers,
            SlabPool pool,
            Executor delivery,
            Set<PendingCall<?>> deadlines,
            Runnable wake) {}

    final ReliableLink link;

    private final MemberId peer;
    private final Shared shared;
    private final MemberContext context;
    private final long limitBytes;
    private final SendBuffer buffer;

    private final Queue<PendingCall<Void>> messages = new ConcurrentLinkedQueue<>();
    private final Map<Long, PendingCall<ByteBuffer>> requests = new ConcurrentHashMap<>();
    private final Queue<Received> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedReplyBytes = new AtomicLong();
    private final AtomicBoolean delivering = new AtomicBoolean();

    // These fields are written under this object's lock.
    private volatile long lastId;
    private volatile CompletableFuture<Void> lastMessage = CompletableFuture.completedFuture(null);
    private long replyBytes;
    private volatile long pausedUntilAcknowledged;
    private Outcome.@Nullable NotExecuted<?> closed;

    // These fields are written by the delivery thread.
    private volatile long processedByPeer;
    private volatile long processedLocally;
    private long reportedHere;
    private boolean hasUnsentAnswers;

    // These fields are written by the group's thread.
    private long lastIdReceived;
    private long reachedNanos;
    private volatile boolean isSuspected;

    PeerSession(MemberId peer, Shared shared, ReliableLink.Output output) {
        this.peer = peer;
        this.shared = shared;
        this.context = shared.context();
        this.reachedNanos = context.now();
        this.limitBytes = context.settings().bounds().messageBytes();
        this.buffer = new SendBuffer(shared.pool());
        this.link = new ReliableLink(buffer, new RecordReader(this::shouldBuffer, this::received)::read, output);
    }

    // ---- methods called on the callers' threads

    CompletableFuture<Void> send(byte[] subject, ByteBuffer payload) {
        PendingCall<Void> call;
        synchronized (this) {
            Outcome.NotExecuted<?> refusal = refusal(RecordType.MESSAGE, payload);
            if (refusal != null) {
                return ValueFuture.failed(refusal);
            }
            call = write(RecordType.MESSAGE, subject, payload, Long.MAX_VALUE);
            if (call == null) {
                return ValueFuture.failed(
                        new Outcome.NotExecuted<>(Reason.TOO_LARGE, tooLarge("message", payload.remaining())));
            }
            messages.add(call);
            lastMessage = call.future;
            buffer.publish();
        }
        shared.wake().run();
        return call.future;
    }

    /** Returns a future that completes when all messages that were sent so far have their outcomes. */
    CompletableFuture<Void> settled() {
        return lastMessage.exceptionally(failure -> null);
    }

    CompletableFuture<ByteBuffer> ask(byte[] subject, ByteBuffer payload, long deadlineNanos) {
        PendingCall<ByteBuffer> call;
        synchronized (this) {
            Outcome.NotExecuted<?> refusal = refusal(RecordType.REQUEST, payload);
            if (refusal != null) {
                return ValueFuture.failed(refusal);
            }
            call = write(RecordType.REQUEST, subject, payload, deadlineNanos);
            if (call == null) {
                return ValueFuture.failed(
                        new Outcome.NotExecuted<>(Reason.TOO_LARGE, tooLarge("request", payload.remaining())));
            }
            requests.put(call.id, call);
            shared.deadlines().add(call);
            buffer.publish();
        }
        // Removes the request when its future completes, so that a request that its caller has cancelled no longer
        // counts towards the limit.
        call.future.handle((reply, failure) -> forget(call));
        shared.wake().run();
        return call.future;
    }

    private Outcome.@Nullable NotExecuted<?> refusal(RecordType type, ByteBuffer payload) {
        if (closed != null) {
            return closed;
        } else if (payload.remaining() > largestBytes()) {
            return new Outcome.NotExecuted<>(Reason.TOO_LARGE, tooLarge("message", payload.remaining()));
        } else if (lastId - processedByPeer >= windowBytes()) {
            return new Outcome.NotExecuted<>(
                    Reason.BUSY,
                    "the earlier messages to " + peer + " have not completed yet: wait for one of them, and try again");
        } else if (type == RecordType.REQUEST && requests.size() >= REQUEST_LIMIT) {
            return new Outcome.NotExecuted<>(
                    Reason.BUSY,
                    REQUEST_LIMIT + " requests wait for a reply from " + peer
                            + ": wait for one of them, and try again");
        }
        return null;
    }

    /** All members may fill their windows to one peer at once, so a window is no larger than the largest message. */
    private long windowBytes() {
        return Math.min(RecordType.WINDOW_BYTES, context.memory().messageBytes());
    }

    private long largestBytes() {
        return Math.min(limitBytes, context.memory().messageBytes());
    }

    private String tooLarge(String what, int bytes) {
        String self = context.self().name();
        long affordable = context.memory().messageBytes();
        if (bytes > affordable && bytes <= limitBytes) {
            return "the " + what + " has " + bytes + " bytes, but the memory budget of the smallest member allows "
                    + affordable + ": split it, or give the members larger heaps";
        }
        return "the " + what + " has " + bytes + " bytes, but "
                + (bytes > limitBytes
                        ? "message.limit.bytes is " + limitBytes + " on " + self + ": split it, or raise that setting"
                        : self
                                + " has no memory for it now: send less at a time, and do not block the callback thread");
    }

    /**
     * Writes a message or request to the send buffer without publishing it, and returns its pending call. Returns null
     * if there is no memory for it.
     */
    private <T> @Nullable PendingCall<T> write(
            RecordType type, byte[] subject, ByteBuffer payload, long deadlineNanos) {
        ByteBuffer bytes = payload.slice();
        long id = lastId + RecordType.cost(bytes.remaining());
        long end = buffer.write(RecordReader.header(type, id, subject, bytes.remaining()), bytes);
        if (end < 0) {
            return null;
        }
        PendingCall<T> call =
                new PendingCall<>(peer, id, end, context.executors().callbacks().future(), deadlineNanos);
        lastId = id;
        return call;
    }

    private boolean forget(PendingCall<?> request) {
        return requests.remove(request.id) != null && shared.deadlines().remove(request);
    }

    @Override
    public void reply(long id, ByteBuffer payload) {
        if (payload.remaining() <= largestBytes() && append(RecordType.REPLY, id, payload.slice())) {
            shared.wake().run();
        } else {
            fail(RecordType.FAILED, id, tooLarge("reply", payload.remaining()));
        }
    }

    @Override
    public void fail(RecordType type, long id, String detail) {
        append(type, id, StandardCharsets.UTF_8.encode(detail.substring(0, Math.min(detail.length(), DETAIL_LIMIT))));
        shared.wake().run();
    }

    /** Appends an answer to the send buffer. Returns false if the session is closed, or there is no memory for it. */
    private synchronized boolean append(RecordType type, long id, ByteBuffer payload) {
        long end = closed != null
                ? -1
                : buffer.write(RecordReader.header(type, id, NO_SUBJECT, payload.remaining()), payload);
        if (end < 0) {
            return false;
        }
        buffer.publish();
        replyBytes += RecordType.HEADER_BYTES + payload.remaining();
        if (replyBytes >= RecordType.WINDOW_BYTES) {
            replyBytes = 0;
            // Stop delivering the peer's records until the peer has acknowledged these replies. Don't wait for the last
            // few bytes, because the peer does not acknowledge a short tail immediately.
            pausedUntilAcknowledged = end - ReliableLink.ACKNOWLEDGED_BYTES;
        }
        return true;
    }

    // ---- methods called on the group's thread

    /**
     * Returns true if the payload of an incoming record should be kept in memory, and false if it should be skipped.
     * This is the only limit on the replies that wait for a slow callback thread.
     */
    private boolean shouldBuffer(Received header) {
        if (header.type() == RecordType.REPLY) {
            return header.length() <= largestBytes()
                    && requests.containsKey(header.id())
                    && queuedReplyBytes.get()
                            < Math.min(
                                    QUEUED_REPLY_BYTES,
                                    MemoryShare.INCOMING.of(context.memory().bytes()));
        }
        return header.length() <= (header.type().isAnswer() ? 4 * DETAIL_LIMIT : largestBytes());
    }

    private void received(Received record) {
        if (!record.type().isAnswer()) {
            if (record.id() != lastIdReceived + RecordType.cost(record.length())
                    || lastIdReceived - processedLocally >= RecordType.WINDOW_BYTES) {
                throw new MalformedException("a message out of sequence, or beyond the window");
            }
            lastIdReceived = record.id();
        } else if (record.id() > lastId) {
            throw new MalformedException("an answer to a message that was not sent");
        }
        queuedReplyBytes.addAndGet(record.replyBytes());
        inbox.add(record);
    }

    /**
     * Fails the pending messages with an unknown outcome if the peer has been unreachable for too long. They can't rely
     * on a view change to end them, because the group does not always remove a member that this member can't reach.
     */
    void tick(boolean suspected, long nowNanos) {
        isSuspected = suspected;
        if (link.tick(!messages.isEmpty(), nowNanos) || messages.isEmpty()) {
            reachedNanos = nowNanos;
        } else if (nowNanos - reachedNanos
                > UNREACHABLE_SUSPICIONS * context.settings().timing().suspicionNanos()) {
            ConsortException unknown = new OutcomeUnknownException(
                    peer + " has been unreachable for " + (nowNanos - reachedNanos) / 1_000_000
                            + " ms. It still gets the message if the link returns before one of the two leaves the view");
            long until = lastId;
            reachedNanos = nowNanos;
            shared.delivery().execute(() -> {
                for (PendingCall<Void> call = messages.peek();
                        call != null && call.id <= until;
                        call = messages.peek()) {
                    messages.remove().future.completeExceptionally(unknown);
                }
            });
        }
    }

    /** Returns true if the peer was suspected at the last tick. May be called from any thread. */
    boolean isSuspected() {
        return isSuspected;
    }

    /** Schedules the delivery of the inbox on the delivery thread, unless it is already scheduled. */
    void startDelivery() {
        if (hasWork() && delivering.compareAndSet(false, true)) {
            shared.delivery().execute(this::deliverSome);
        }
    }

    private boolean hasWork() {
        return !inbox.isEmpty() && link.acknowledged() >= pausedUntilAcknowledged;
    }

    /**
     * Ends the session. The records that have arrived are still delivered, before any later callback. All calls that
     * are still pending after that fail.
     *
     * @param notSent the failure for calls that were not sent completely, and for later calls
     */
    void close(Outcome.NotExecuted<?> notSent) {
        synchronized (this) {
            closed = notSent;
        }
        // Only the group's thread may release a slab. If that thread is gone, the garbage collector frees the memory.
        boolean isCertain = context.executor().isCurrent();
        if (isCertain) {
            buffer.close();
        }
        long sent = isCertain ? link.highestSent() : Long.MAX_VALUE;
        shared.delivery().execute(() -> {
            for (Received record = inbox.poll(); record != null; record = inbox.poll()) {
                deliver(record);
            }
            List<PendingCall<?>> open = new ArrayList<>(messages);
            open.addAll(requests.values());
            open.sort(Comparator.comparingLong(call -> call.id));
            int unfinished = messages.size();
            messages.clear();
            ConsortException no = notSent.exception();
            ConsortException unknown = new OutcomeUnknownException(
                    "the message to " + peer + " was sent, but there is no answer: " + notSent.detail());
            open.forEach(call -> call.future.completeExceptionally(call.end > sent ? no : unknown));
            if (unfinished > 0) {
                context.counters().add(Count.CALLS_REFUSED, unfinished);
                LOG.warn(
                        "CONSORT-H131 group={} {} direct messages to {} may be lost unless their callers check the"
                                + " futures: {}",
                        context.name(),
                        unfinished,
                        peer,
                        notSent.detail());
            }
        });
    }

    // ---- methods called on the delivery thread

    /**
     * Delivers records from the inbox. It yields to other queued callbacks after each record, so that a slow receiver
     * does not delay them by a whole window of messages.
     */
    private void deliverSome() {
        boolean isInline = context.settings().directInline();
        try {
            do {
                Received record = inbox.poll();
                if (record != null) {
                    deliver(record);
                }
            } while (hasWork() && (isInline || context.executors().callbacks().queued() <= 1));
            if (hasUnsentAnswers) {
                wake();
            }
        } finally {
            delivering.set(false);
            startDelivery();
        }
    }

    private void deliver(Received record) {
        if (record.type().isAnswer()) {
            queuedReplyBytes.addAndGet(-record.replyBytes());
            complete(record);
            return;
        }
        // Updated before the receiver is called, because the sender may take a reply as proof that there is room for
        // its next request.
        processedLocally = record.id();
        callReceiver(record);
        // Progress is also reported for requests from time to time, so that requests that are answered late, or never,
        // don't exhaust the sender's window.
        boolean isReportDue = record.id() - reportedHere >= REPORT_BYTES;
        if (record.type() == RecordType.MESSAGE || isReportDue) {
            append(RecordType.PROCESSED, record.id(), NO_PAYLOAD);
            hasUnsentAnswers = true;
        }
        if (isReportDue) {
            reportedHere = record.id();
            wake();
        }
    }

    private void callReceiver(Received record) {
        ReceivedMessage message = new ReceivedMessage(peer, this, record);
        Consumer<DirectMessage> receiver = shared.receivers().get(record.subject());
        String self = context.self().name();
        if (receiver == null) {
            message.fail(
                    RecordType.NO_RECEIVER,
                    self + " has no receiver for the subject '" + record.subject()
                            + "': register one there with registerReceiver()");
        } else if (record.payload() == null) {
            message.fail(RecordType.TOO_LARGE, tooLarge("message", record.length()));
        } else {
            try {
                receiver.accept(message);
                message.processed();
            } catch (Throwable e) {
                LOG.error(
                        "CONSORT-H116 group={} the receiver of {} failed; it still gets later messages",
                        context.name(),
                        message,
                        e);
                message.fail(RecordType.FAILED, "the receiver on " + self + " threw " + e);
            }
        }
    }

    private void wake() {
        hasUnsentAnswers = false;
        shared.wake().run();
    }

    /**
     * Completes the call that an answer refers to. It also completes all earlier messages, because receivers run in
     * order, so any answer shows that they were processed.
     */
    private void complete(Received answer) {
        processedByPeer = Math.max(processedByPeer, answer.id());
        PendingCall<Void> message;
        while ((message = messages.peek()) != null && message.id <= answer.id()) {
            messages.poll();
            if (message.id < answer.id() || answer.type() == RecordType.PROCESSED) {
                message.future.complete(null);
            } else {
                message.future.completeExceptionally(failure(answer));
            }
        }
        PendingCall<ByteBuffer> request = answer.type() == RecordType.PROCESSED ? null : requests.get(answer.id());
        if (request == null) {
            return;
        }
        // The request is removed before its future completes, because the caller's dependent stages may send the next
        // request.
        forget(request);
        if (answer.type() == RecordType.REPLY && answer.payload() != null) {
            request.future.complete(ByteBuffer.wrap(answer.payload()));
        } else {
            request.future.completeExceptionally(failure(answer));
        }
    }

    private ConsortException failure(Received answer) {
        String detail = answer.payload() == null
                ? tooLarge("reply", answer.length())
                : new String(answer.payload(), StandardCharsets.UTF_8);
        return switch (answer.type()) {
            case REJECTED -> new RejectedException(DirectMessage.Rejection.REJECTED_BY_RECEIVER, detail);
            case NO_RECEIVER -> new NotExecutedException(Reason.NO_SUCH_TARGET, detail);
            case TOO_LARGE -> new NotExecutedException(Reason.TOO_LARGE, detail);
            default -> new OutcomeUnknownException(detail);
        };
    }
}
