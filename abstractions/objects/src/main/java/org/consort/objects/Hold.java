package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.MemberId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lock or permit that this member holds. It ends once: it is released, or it is lost. Either way, the group is told to release it. */
final class Hold {

    private static final Logger LOG = LoggerFactory.getLogger(Hold.class);

    private final Session session;
    private final String what;
    private final MemberId member;
    private final Supplier<CompletableFuture<?>> release;

    /** Completes with the reason if it is lost, and without one if it is released. */
    private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();

    Hold(Session session, String what, MemberId member, Supplier<CompletableFuture<?>> release) {
        this.session = session;
        this.what = what;
        this.member = member;
        this.release = release;
    }

    Session session() {
        return session;
    }

    /** Gives it up if the lease has expired. */
    void check() {
        if (end.isDone()) {
            return;
        }
        Optional<String> why = session.whyExpired(member).map(cause -> what + " was lost, because " + cause);
        if (why.isPresent() && end.complete(why)) {
            LOG.warn("CONSORT-O103 group={} {}", session.group().name(), why.get());
            var unused = tellGroup();
        }
    }

    boolean isValid() {
        check();
        return !end.isDone();
    }

    /** Why it was lost. Empty if it is valid, or was released. */
    Optional<String> loss() {
        check();
        return end.getNow(Optional.empty());
    }

    /** The end. Its dependents run on the timer's thread, so they must not run application code. */
    CompletableFuture<Optional<String>> end() {
        return end;
    }

    void onLost(Consumer<String> listener) {
        requireNonNull(listener, "listener");
        var unused = end.thenAccept(why -> why.ifPresent(reason -> Threads.execute(() -> listener.accept(reason))));
    }

    void release() {
        check();
        if (end.complete(Optional.empty())) {
            session.awaitRelease(tellGroup());
        }
    }

    private CompletableFuture<Void> tellGroup() {
        session.remove(this);
        return session.sendUntilAnswered(release);
    }
}
