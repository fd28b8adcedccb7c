package org.consort.host;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.host.member.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the pending administrative requests of this node's users: changes of the stack, the voters and the version
 * levels. It guarantees that every request completes with an outcome, even if the incarnation of the member that
 * received it ends. May be called from any thread.
 */
final class StackRequests {

    private static final int STACK_LIMIT = 1 << 14;

    private final Supplier<String> why;
    private final Consumer<Runnable> callbacks;
    private final Futures futures;
    private final Set<Consumer<String>> open = ConcurrentHashMap.newKeySet();

    interface Futures {
        <T> CompletableFuture<T> create();
    }

    /** Supplies this node's current member, or null if there is none. */
    interface Now {
        @Nullable
        LocalMember local();
    }

    StackRequests(Supplier<String> why, Consumer<Runnable> callbacks, Futures futures) {
        this.why = why;
        this.callbacks = callbacks;
        this.futures = futures;
    }

    /** Validates the wanted stack, and asks the current member to change to it. */
    CompletableFuture<Outcome<StackChangeResult>> ask(
            ProtocolStack wanted,
            Now now,
            BiConsumer<LocalMember, CompletableFuture<Outcome<StackChangeResult>>> request) {
        return validationError(wanted)
                .map(flaw -> CompletableFuture.<Outcome<StackChangeResult>>completedFuture(
                        new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, flaw)))
                .orElseGet(() -> ask(now, request));
    }

    private static Optional<String> validationError(ProtocolStack wanted) {
        if (wanted.toString().length() > STACK_LIMIT) {
            return Optional.of("the stack and its settings have more than " + STACK_LIMIT + " characters");
        }
        if (wanted.toString().chars().anyMatch(Character::isISOControl)) {
            return Optional.of(
                    "the stack or one of its settings has a control character, such as a line break: remove it");
        }
        return Optional.empty();
    }

    /**
     * Runs a request on this node's current member of the group. If the node has no member, the outcome is
     * {@code NOT_A_MEMBER}.
     */
    <T> CompletableFuture<Outcome<T>> ask(Now now, BiConsumer<LocalMember, CompletableFuture<Outcome<T>>> request) {
        CompletableFuture<Outcome<T>> outcome = futures.create();
        LocalMember of = now.local();
        if (of == null) {
            // Completes on the calling thread, because a group that this node has left no longer runs callbacks.
            outcome.complete(new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, outside(why.get())));
            return outcome;
        }
        Consumer<String> giveUp = because -> outcome.complete(new Outcome.Unknown<>(outside(because)));
        open.add(giveUp);
        outcome.whenComplete((done, failure) -> open.remove(giveUp));
        of.context().execute(() -> request.accept(of, outcome));
        if (now.local() != of) {
            // The member is ending or has ended. It may have failed the pending requests before this request was added
            // to them.
            giveUp.accept(why.get());
        }
        return outcome.copy();
    }

    /** Completes all pending requests with an unknown outcome. Called when the member has ended. */
    void giveUp(String because) {
        open.forEach(each -> callbacks.accept(() -> each.accept(because)));
    }

    private static String outside(String because) {
        return "this node is not in the group: " + because;
    }
}
