package org.consort.host.direct;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consort.DirectMessage;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.OutcomeUnknownException;
import org.consort.View;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.submission.SlabPool;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * Manages the direct messages of one member: it keeps a session with each member of the view, and times out requests.
 * It must be notified of a new view before the application is. Runs on the group's thread, unless a method is
 * documented otherwise.
 */
public final class DirectMessages implements MembershipListener {

    private static final long POOL_BYTES = 2 * RecordType.WINDOW_BYTES;

    private final MemberContext context;
    private final Peers peers;
    private final FrameSender sender;
    private final NavigableSet<PendingCall<?>> deadlines = new ConcurrentSkipListSet<>(PendingCall.BY_DEADLINE);
    private final PeerSession.Shared shared;
    private final Frame frame = new Frame();

    /** The queue of frames that this member has sent to itself. */
    private final Queue<ByteBuffer> loopback = new ArrayDeque<>();

    /**
     * The deliveries that wait to run on the group's thread if {@code direct.inline} is set. They are queued so that
     * application code runs at the end of a burst, and never in the middle of a view change.
     */
    private final Queue<Runnable> inlineTasks = new ConcurrentLinkedQueue<>();

    /** The session with each member, in the order of the view. Empty while this member is not in the view. */
    private volatile Map<MemberId, PeerSession> sessions = Map.of();

    /**
     * True once the first direct message was sent or received. Until then the work for each burst is skipped, so that a
     * group without direct messages has no overhead.
     */
    private volatile boolean isUsed;

    /**
     * True while the group's thread is delivering messages. It flushes the sessions afterwards, so it need not be
     * woken.
     */
    private boolean isDelivering;

    /** @param receivers the receivers by subject; the application changes the map concurrently */
    public DirectMessages(
            MemberContext context, Peers peers, FrameSender sender, Map<String, Consumer<DirectMessage>> receivers) {
        this.context = context;
        this.peers = peers;
        this.sender = sender;
        Executor delivery = context.settings().directInline()
                ? inlineTasks::add
                : context.executors().callbacks()::complete;
        this.shared =
                new PeerSession.Shared(context, receivers, new SlabPool(POOL_BYTES), delivery, deadlines, this::wake);
    }

    // ---- methods that may be called from any thread

    /** Returns the session with each member of the view, or an empty map while this member is not in the view. */
    Map<MemberId, PeerSession> sessions() {
        return sessions;
    }

    /** Returns a future that completes when all one-way messages that were sent so far have their outcomes. */
    public CompletableFuture<Void> settled() {
        return CompletableFuture.allOf(
                sessions.values().stream().map(PeerSession::settled).toArray(CompletableFuture<?>[]::new));
    }

    long now() {
        return context.now();
    }

    private void wake() {
        if (!isUsed) {
            isUsed = true;
        }
        if (context.executor().isCurrent() && isDelivering) {
            return;
        }
        try {
            context.executor().wake();
        } catch (RejectedExecutionException e) {
            // The transport is closed, so this member is about to end. Ending completes all pending calls.
        }
    }

    // ---- the membership

    @Override
    public void joined(View view) {
        enter(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        enter(view);
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        enter(view);
    }

    private void enter(View view) {
        Map<MemberId, PeerSession> before = sessions;
        Map<MemberId, PeerSession> next = new LinkedHashMap<>();
        for (Member member : view.members()) {
            PeerSession session = before.get(member.id());
            next.put(member.id(), session != null ? session : open(member.id()));
        }
        sessions = next;
        before.forEach((id, session) -> {
            if (!next.containsKey(id)) {
                session.close(new Outcome.NotExecuted<>(Reason.NO_SUCH_TARGET, id + " has left the view"));
            }
        });
    }

    private PeerSession open(MemberId member) {
        if (member.equals(context.self())) {
            return new PeerSession(member, shared, this::loop);
        }
        PeerSession session = new PeerSession(member, shared, filled -> sender.direct(member, filled, context.now()));
        Peer peer = peers.find(member);
        if (peer != null && peer.hasSentDirectEarly()) {
            session.link.missedStart();
        }
        return session;
    }

    private boolean loop(Frame filled) {
        ByteBuffer copy = ByteBuffer.allocate(filled.length());
        filled.writeTo(copy);
        loopback.add(copy.position(FrameKind.HEADER));
        wake();
        return true;
    }

    /**
     * Closes all sessions and fails their pending calls, because this member has ended. It is called on another thread
     * if the group's thread is gone.
     */
    public void close(String why) {
        Collection<PeerSession> open = sessions.values();
        sessions = Map.of();
        Outcome.NotExecuted<?> failure =
                new Outcome.NotExecuted<>(Reason.NOT_A_MEMBER, "this node is out of the group: " + why);
        open.forEach(session -> session.close(failure));
        runInlineTasks();
    }

    // ---- the duty cycle

    /** Passes the body of a received frame to the session with its sender. */
    public void receive(Peer from, ByteReader body, long nowNanos) {
        isUsed = true;
        PeerSession session = sessions.get(from.id);
        if (session == null) {
            from.sentDirectEarly();
        } else {
            session.link.receive(body, nowNanos);
        }
    }

    /** Delivers the messages that have arrived, and sends the queued bytes. Called at the end of each burst. */
    public void burstEnd(long nowNanos) {
        if (!isUsed && inlineTasks.isEmpty()) {
            return;
        }
        PeerSession own = sessions.get(context.self());
        while (own != null && !loopback.isEmpty()) {
            own.link.receive(ByteReader.of(loopback.remove()), nowNanos);
        }
        isDelivering = true;
        try {
            sessions.values().forEach(PeerSession::startDelivery);
            runInlineTasks();
        } finally {
            isDelivering = false;
        }
        for (PeerSession session : sessions.values()) {
            session.link.flush(frame, nowNanos);
        }
    }

    private void runInlineTasks() {
        for (Runnable task = inlineTasks.poll(); task != null; task = inlineTasks.poll()) {
            task.run();
        }
    }

    public void tick(long nowNanos) {
        sessions.forEach((member, session) -> {
            Peer peer = peers.find(member);
            session.tick(peer != null && peer.isSuspected(), nowNanos);
        });
    }

    /** Fails the requests whose timeout has expired, with an unknown outcome. */
    public void deadline(long nowNanos) {
        for (PendingCall<?> request : deadlines) {
            if (request.deadlineNanos > nowNanos) {
                return;
            }
            deadlines.remove(request);
            shared.delivery()
                    .execute(
                            () -> request.future.completeExceptionally(
                                    new OutcomeUnknownException(
                                            request.to
                                                    + " has not replied within the timeout: it is slow or unreachable, or its receiver does not call reply()")));
        }
    }

    public long nextDeadlineNanos() {
        Iterator<PendingCall<?>> earliest = isUsed ? deadlines.iterator() : Collections.emptyIterator();
        return earliest.hasNext() ? earliest.next().deadlineNanos : Long.MAX_VALUE;
    }
}
