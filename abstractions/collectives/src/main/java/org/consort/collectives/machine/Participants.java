package org.consort.collectives.machine;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.ConsortException;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.StateMachineContext;

/**
 * This member's side of its communicators: it sends their commands to the log in order, and routes decisions and direct
 * messages to them.
 *
 * <p>Everything local runs on the callback thread, so that it needs no locks and does not delay the group's thread.
 * Methods that other threads call say so, and only hand over a task.
 */
final class Participants implements CommunicatorState.Events {

    private static final String SUBJECT = "consort.collectives";
    private static final long RETRY_NANOS = 5_000_000;
    private static final int ENTRY_BYTES = 32 << 10;

    private final StateMachineContext context;
    private final MemberId self;
    private final Map<String, Participant> byName = new TreeMap<>();
    private final Deque<Command> commands = new ArrayDeque<>();
    private final List<Runnable> retries = new ArrayList<>();
    private final Set<CompletableFuture<?>> others = ConcurrentHashMap.newKeySet();
    private Optional<Registration> receiver = Optional.empty();
    private boolean isSubmitting;
    private long lastToken;
    private volatile boolean isStopped;

    Participants(StateMachineContext context, MemberId self) {
        this.context = context;
        this.self = self;
    }

    // ---- any thread

    MemberId self() {
        return self;
    }

    <T> CompletableFuture<T> future() {
        return context.future();
    }

    void execute(Runnable task) {
        context.complete(task);
    }

    void logFailure(String what, Throwable cause) {
        context.logFailure(what, cause);
    }

    boolean isStopped() {
        return isStopped;
    }

    CompletableFuture<Communicator> join(String name, int size, FailureMode mode) {
        CompletableFuture<Outcome<Communicator>> joined = future();
        execute(() -> {
            // A caller that has cancelled its join may be back before that is handled.
            Optional.ofNullable(byName.get(name)).ifPresent(Participant::closeIfCancelled);
            if (isStopped) {
                joined.complete(notAMember().outcome());
            } else if (byName.containsKey(name)) {
                joined.complete(new Outcome.NotExecuted<>(
                        Outcome.Reason.REFUSED,
                        "this node has joined communicator '" + name
                                + "' already: close that first, or call recover()"));
            } else if (!listen()) {
                joined.complete(new Outcome.NotExecuted<>(
                        Outcome.Reason.REFUSED,
                        "the application has registered a receiver for the reserved subject '" + SUBJECT
                                + "': close it"));
            } else {
                Participant participant = new Participant(this, name, ++lastToken, mode);
                byName.put(name, participant);
                participant.join(size, joined);
            }
        });
        return ValueFuture.of(joined);
    }

    @Override
    public void notifyMember(MemberId member, String name, long token, Consumer<Participant> event) {
        if (member.equals(self)) {
            execute(() -> Optional.ofNullable(byName.get(name))
                    .filter(participant -> participant.token() == token)
                    .ifPresent(event));
        }
    }

    /** Leaves a communicator that an earlier version of this bundle has joined. */
    void leaveOrphan(String name, long token) {
        execute(() -> {
            lastToken = Math.max(lastToken, token);
            submit(Command.of(Command.Type.LEAVE, name, token, body -> {}));
        });
    }

    /** The timer of {@link #retryLater} has expired. */
    void retry() {
        execute(() -> {
            List<Runnable> due = List.copyOf(retries);
            retries.clear();
            due.forEach(Runnable::run);
        });
    }

    /** Fails a future whose task for the group's thread may be dropped. */
    void failWhenStopped(CompletableFuture<?> future) {
        others.add(future);
        future.handle((result, failure) -> others.remove(future));
        if (isStopped) {
            future.completeExceptionally(notAMember());
        }
    }

    void stop() {
        isStopped = true;
        execute(() -> {
            receiver.ifPresent(Registration::close);
            others.forEach(future -> future.completeExceptionally(notAMember()));
            endAll(
                    new OutcomeUnknownException(
                            "this node has left the group's view, or its collectives bundle was updated. The other members"
                                    + " may have completed the operation, and continue without it. Join the communicator again"));
        });
    }

    private static ConsortException notAMember() {
        return new NotExecutedException(
                Outcome.Reason.NOT_A_MEMBER, "this node has left the group's view: try again when it has rejoined");
    }

    // ---- the callback thread

    private void endAll(ConsortException why) {
        List.copyOf(byName.values()).forEach(participant -> participant.end(why));
    }

    void ended(String name) {
        byName.remove(name);
    }

    Messenger messenger() {
        return context.group().subject(SUBJECT);
    }

    /** Returns false if the subject is taken. */
    private boolean listen() {
        try {
            if (receiver.isEmpty()) {
                // With direct.inline, the receiver runs on the group's thread.
                receiver = Optional.of(messenger()
                        .registerReceiver(message -> execute(() -> received(ByteReader.of(message.payload())))));
            }
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private void received(ByteReader in) {
        Optional.ofNullable(byName.get(Names.read(in))).ifPresent(participant -> participant.received(in));
    }

    void retryLater(Runnable task) {
        if (retries.isEmpty()) {
            context.callAfter(RETRY_NANOS, 0);
        }
        retries.add(task);
    }

    void submit(Command command) {
        commands.add(command);
        submitNext();
    }

    /** One entry at a time: a command must not overtake one that was refused. */
    private void submitNext() {
        if (!isSubmitting && !commands.isEmpty()) {
            isSubmitting = true;
            ByteWriter entry = new ByteWriter();
            while (!commands.isEmpty() && entry.length() < ENTRY_BYTES) {
                commands.remove().write(entry);
            }
            submitEntry(entry.buffer());
        }
    }

    private void submitEntry(ByteBuffer entry) {
        if (isStopped) {
            return;
        }
        context.submit(entry.duplicate(), Delivery.ATOMIC)
                .thenAccept(outcome -> execute(() -> {
                    if (outcome instanceof Outcome.NotExecuted<?> refusal
                            && refusal.reason().isRetryable()) {
                        retryLater(() -> submitEntry(entry));
                        return;
                    }
                    if (outcome instanceof Outcome.Failure<?> failure) {
                        // Commands are missing, so the others would wait forever.
                        endAll(failure.exception());
                    }
                    isSubmitting = false;
                    submitNext();
                }));
    }
}
