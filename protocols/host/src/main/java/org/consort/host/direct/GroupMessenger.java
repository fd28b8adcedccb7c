package org.consort.host.direct;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.DirectMessage;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.PlainText;
import org.consort.Recipient;
import org.consort.Registration;
import org.consort.host.calls.RefusalPolicy;
import org.consort.spi.Blocking;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Messenger} for one subject. It outlives the incarnations of this node's member, and
 * passes each call to the sessions of the current incarnation. May be called from any thread.
 */
public final class GroupMessenger implements Messenger {

    private static final Duration MAX_TIMEOUT = Duration.ofDays(10_000);

    /** The group that the messenger belongs to. */
    public interface Owner {

        /** Returns the concurrent map of the receivers of all subjects. */
        Map<String, Consumer<DirectMessage>> receivers();

        /** Returns the direct messages of the current incarnation, or null between two incarnations. */
        @Nullable
        DirectMessages directMessages();

        /** Returns the failure for a call that is made while this node is not in the group. */
        Outcome.Failure<?> notAMember();

        /** Creates a future that throws an exception, instead of deadlocking, if a callback waits for it. */
        <T> CompletableFuture<T> future();

        long random();
    }

    private final Owner owner;
    private final String subject;
    private final byte[] subjectBytes;
    private final RefusalPolicy refusals;

    /** @throws IllegalArgumentException if the subject is invalid */
    public GroupMessenger(Owner owner, String subject, RefusalPolicy refusals) {
        this.owner = owner;
        this.refusals = refusals;
        this.subject = Messenger.checkSubject(subject);
        this.subjectBytes = subject.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public Registration registerReceiver(Consumer<DirectMessage> receiver) {
        // Wraps the receiver in a new object, so that closing this registration twice does not remove a later
        // registration of the same receiver.
        Consumer<DirectMessage> registered = requireNonNull(receiver, "receiver")::accept;
        if (owner.receivers().putIfAbsent(subject, registered) != null) {
            throw new IllegalStateException(
                    "the subject '" + PlainText.line(subject)
                            + "' has a receiver on this node already: close its registration, or use another subject with group.subject(name)");
        }
        return () -> owner.receivers().remove(subject, registered);
    }

    @Override
    public Recipient to(MemberId member) {
        requireNonNull(member, "member");
        return new Recipient() {
            @Override
            public CompletableFuture<Void> send(ByteBuffer payload) {
                CompletableFuture<Void> sent = trySend(member, requireNonNull(payload, "payload"));
                return sent.isCompletedExceptionally()
                        ? refusals.handle(sent, RefusalPolicy.NO_TIMEOUT, unlimited -> trySend(member, payload))
                        : sent;
            }

            @Override
            public CompletableFuture<ByteBuffer> ask(ByteBuffer payload, Duration timeout) {
                return request(payload, timeout, request -> request.ask(member));
            }
        };
    }

    private CompletableFuture<Void> trySend(MemberId member, ByteBuffer payload) {
        return asMember((direct, sessions) -> call(sessions, member, session -> session.send(subjectBytes, payload)));
    }

    @Override
    public CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> askAll(ByteBuffer payload, Duration timeout) {
        return request(payload, timeout, request -> askEach(request.sessions.keySet(), request));
    }

    @Override
    public CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> ask(
            Collection<MemberId> members, ByteBuffer payload, Duration timeout) {
        List<MemberId> asked = List.copyOf(members);
        return request(payload, timeout, request -> askEach(asked, request));
    }

    private CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> askEach(
            Collection<MemberId> members, Request request) {
        // All members are asked before the caller waits for any of them, so that a slow member does not delay the rest.
        Map<MemberId, CompletableFuture<ByteBuffer>> tried = new LinkedHashMap<>();
        members.forEach(member -> tried.computeIfAbsent(member, request::ask));
        Map<MemberId, CompletableFuture<Outcome<ByteBuffer>>> calls = new LinkedHashMap<>();
        tried.forEach((member, call) -> calls.put(member, Outcome.of(request.repeatIfRefused(member, call))));
        CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> result = owner.future();
        CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    Map<MemberId, Outcome<ByteBuffer>> outcomes = new LinkedHashMap<>();
                    calls.forEach((member, call) -> outcomes.put(member, Blocking.join(call)));
                    result.complete(Collections.unmodifiableMap(outcomes));
                });
        calls.values().forEach(call -> cancelWith(result, call));
        return result;
    }

    @Override
    public CompletableFuture<ByteBuffer> askAny(ByteBuffer payload, Duration timeout) {
        ByteBuffer copy = ByteBuffer.allocate(payload.remaining())
                .put(payload.duplicate())
                .flip();
        return request(copy, timeout, request -> {
            Map<MemberId, PeerSession> all = request.sessions;
            List<MemberId> members = new ArrayList<>(all.keySet());
            Collections.shuffle(members, new Random(owner.random()));
            List<MemberId> suspected = members.stream()
                    .filter(member -> requireNonNull(all.get(member)).isSuspected())
                    .toList();
            members.removeAll(suspected);
            members.addAll(suspected);
            CompletableFuture<ByteBuffer> result = owner.future();
            askInTurn(members, request, result, null);
            return result;
        });
    }

    /**
     * Asks the members one after the other, until one of them executes the request.
     *
     * @param earlier the failure to report if no member executes the request; a retryable failure takes precedence
     */
    private static void askInTurn(
            List<MemberId> members,
            Request request,
            CompletableFuture<ByteBuffer> result,
            @Nullable NotExecutedException earlier) {
        CompletableFuture<ByteBuffer> call = request.ask(members.get(0));
        cancelWith(result, call);
        call.whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(reply);
            } else if (failure instanceof NotExecutedException no && !result.isDone()) {
                NotExecutedException reported = earlier != null && earlier.isRetryable() ? earlier : no;
                if (members.size() == 1) {
                    result.completeExceptionally(reported);
                } else {
                    askInTurn(members.subList(1, members.size()), request, result, reported);
                }
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private static void cancelWith(CompletableFuture<?> result, CompletableFuture<?> call) {
        result.handle((value, failure) -> call.isDone() || call.cancel(false));
    }

    /** One attempt to send a request, with the sessions of one view. */
    private final class Request {
        final Map<MemberId, PeerSession> sessions;
        private final DirectMessages direct;
        private final ByteBuffer payload;
        private final long deadlineNanos;

        Request(DirectMessages direct, Map<MemberId, PeerSession> sessions, ByteBuffer payload, long timeoutNanos) {
            this.direct = direct;
            this.sessions = sessions;
            this.payload = payload;
            this.deadlineNanos = direct.now() + timeoutNanos;
        }

        CompletableFuture<ByteBuffer> ask(MemberId member) {
            return call(sessions, member, session -> session.ask(subjectBytes, payload, deadlineNanos));
        }

        CompletableFuture<ByteBuffer> repeatIfRefused(MemberId member, CompletableFuture<ByteBuffer> asked) {
            return asked.isCompletedExceptionally()
                    ? refusals.handle(
                            asked,
                            Math.max(0, deadlineNanos - direct.now()),
                            leftNanos -> tryRequest(payload, leftNanos, next -> next.ask(member)))
                    : asked;
        }
    }

    /** Validates a request, and lets {@code how} send it. The timeout includes any wait for room. */
    private <T> CompletableFuture<T> request(
            ByteBuffer payload, Duration timeout, Function<Request, CompletableFuture<T>> how) {
        requireNonNull(payload, "payload");
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("invalid timeout " + timeout + ": it must be positive");
        }
        long timeoutNanos = (timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT).toNanos();
        CompletableFuture<T> asked = tryRequest(payload, timeoutNanos, how);
        return asked.isCompletedExceptionally()
                ? refusals.handle(asked, timeoutNanos, leftNanos -> tryRequest(payload, leftNanos, how))
                : asked;
    }

    private <T> CompletableFuture<T> tryRequest(
            ByteBuffer payload, long timeoutNanos, Function<Request, CompletableFuture<T>> how) {
        return asMember((direct, sessions) -> how.apply(new Request(direct, sessions, payload, timeoutNanos)));
    }

    /**
     * Runs an action with the current sessions, so that a call uses one incarnation and one view from start to end.
     * Fails if this node is not in the group.
     */
    private <T> CompletableFuture<T> asMember(
            BiFunction<DirectMessages, Map<MemberId, PeerSession>, CompletableFuture<T>> action) {
        DirectMessages direct = owner.directMessages();
        Map<MemberId, PeerSession> sessions = direct == null ? Map.of() : direct.sessions();
        return direct == null || sessions.isEmpty()
                ? ValueFuture.failed(owner.notAMember())
                : action.apply(direct, sessions);
    }

    private static <T> CompletableFuture<T> call(
            Map<MemberId, PeerSession> sessions, MemberId member, Function<PeerSession, CompletableFuture<T>> action) {
        PeerSession session = sessions.get(member);
        return session != null
                ? action.apply(session)
                : ValueFuture.failed(new Outcome.NotExecuted<>(
                        Reason.NO_SUCH_TARGET,
                        member + " is not in the view " + sessions.keySet()
                                + ": take members from group.view(); a node that has rejoined has a new ID"));
    }
}
