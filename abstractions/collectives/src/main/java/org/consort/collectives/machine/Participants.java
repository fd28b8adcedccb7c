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
import java.util.function.Supplier;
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
 * This member's side of its communicators: it submits the participants' commands to the log in order, and routes
 * decisions and direct messages to the participants.
 *
 * <p>All local work runs on the callback thread, so it needs no locks and does not delay the group's thread. The
 * methods that other threads may call are marked, and they only hand a task to the callback thread.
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
    private volatile int level;

    Participants(StateMachineContext context, MemberId self) {
        this.context = context;
        this.self = self;
    }

    // ---- methods that may be called on any thread

    MemberId self() {
        return self;
    }

    /** Returns the group's version level for this model. It never falls. */
    int level() {
        return level;
    }

    void levelChanged(int raised) {
        level = raised;
    }

    <T> CompletableFuture<T> future() {
        return context.future();
    }

    /**
     * Returns how much data a communicator may have at this node. The caller's array, its copy and the result then take
     * half of the heap.
     */
    long dataLimitBytes() {
        return context.memory().heapBytes() / 6;
    }

    <T> CompletableFuture<T> waitForRoom(Supplier<CompletableFuture<T>> call) {
        return context.group().spi().waitForRoom(call);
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
            // A caller may cancel a join and join again before the cancellation has been handled, so handle it first.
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

    /** Runs the tasks that {@link #retryLater} has queued. Called when the retry timer expires. */
    void retry() {
        execute(() -> {
            List<Runnable> due = List.copyOf(retries);
            retries.clear();
            due.forEach(Runnable::run);
        });
    }

    /**
     * Arranges for the future to fail when this object stops. The task that would complete the future runs on the
     * group's thread and may be dropped at that point.
     */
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

    // ---- methods that run on the callback thread

    private void endAll(ConsortException why) {
        List.copyOf(byName.values()).forEach(participant -> participant.end(why));
    }

    void ended(String name) {
        byName.remove(name);
    }

    Messenger messenger() {
        return context.group().nonBlocking().subject(SUBJECT);
    }

    /**
     * Registers the receiver for direct messages, unless it is already registered. Returns false if another receiver is
     * registered for the subject.
     */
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

    /**
     * Submits the queued commands as one log entry. Only one entry is in flight at a time, so that later commands
     * cannot overtake an entry that was refused and must be retried.
     */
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
                        // The commands in this entry may be lost, and the other members would wait for them forever.
                        // Leave all communicators.
                        endAll(failure.exception());
                    }
                    isSubmitting = false;
                    submitNext();
                }));
    }
}
