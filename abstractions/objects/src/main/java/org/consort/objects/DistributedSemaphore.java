package org.consort.objects;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.spi.Utf8;

/**
 * Limits how many callers in the group do something at the same time.
 *
 * <pre>{@code
 * try (var permit = DistributedSemaphore.of(group, "exports", 3).acquire()) {
 *     export();
 * }
 * }</pre>
 *
 * <p>A permit belongs to a member, and any thread may close it. It returns to the semaphore when its member crashes, leaves or is excluded. It can
 * be lost in the same ways as a {@link Lease}, so a paused holder may exceed the limit. Members take turns, and so do the waiting threads of a member. The
 * {@linkplain org.consort.objects package} describes threads, timeouts and errors.
 */
public final class DistributedSemaphore {

    private static final int PERMIT_LIMIT = 10_000;
    private static final Codec<MemberId> MEMBER = Codec.of(MemberId.class);

    private final Table table;
    private final String name;
    private final Key prefix;
    private final int permits;

    private DistributedSemaphore(Group group, String name, int permits) {
        this.table = Table.of(group, "objects.semaphores");
        this.name = name;
        this.prefix = Table.prefix(name);
        this.permits = permits;
    }

    /**
     * Returns the semaphore of this name.
     *
     * @param permits from 1 to 10,000. It is not stored: each caller applies its own number, so use the same one everywhere
     */
    public static DistributedSemaphore of(Group group, String name, int permits) {
        if (permits < 1 || permits > PERMIT_LIMIT) {
            throw new IllegalArgumentException("invalid number of permits " + permits + ": use 1 to " + PERMIT_LIMIT);
        }
        return new DistributedSemaphore(group, name, permits);
    }

    /** Acquires a permit. Waits for as long as it takes. */
    public Permit acquire() throws InterruptedException {
        return Deadline.orInterrupted(acquireInTurn(Deadline.interruptible(Long.MAX_VALUE)))
                .orElseThrow();
    }

    /** Acquires a permit, or returns empty after the timeout. With a timeout of zero, it takes only a permit that is free and that nobody else is asking for. */
    public Optional<Permit> tryAcquire(Duration timeout) throws InterruptedException {
        Threads.checkMayWait();
        Deadline deadline = Deadline.interruptible(timeout);
        Optional<Permit> permit = acquire(Deadline.uninterruptible(0), deadline.withGrace());
        if (permit.isEmpty() && !deadline.isOver()) {
            permit = acquireInTurn(deadline);
        }
        return Deadline.orInterrupted(permit);
    }

    /** Only one caller of each node waits in the table, so that a release does not wake all of them. */
    private Optional<Permit> acquireInTurn(Deadline deadline) {
        return table.session()
                .inTurn(List.of(table.name(), prefix), deadline, () -> acquire(deadline, deadline.withGrace()));
    }

    /**
     * Each caller writes a row with its member's ID, and holds a permit when fewer than {@link #permits} earlier rows belong to members.
     *
     * @param deadline for other holders
     * @param answers for the group
     */
    private Optional<Permit> acquire(Deadline deadline, Deadline answers) {
        Session session = table.session();
        while (true) {
            Key key = Table.append(prefix, Utf8.encode(UUID.randomUUID().toString()));
            Supplier<CompletableFuture<?>> release = () -> table.database().delete(table.name(), key);
            Session.Request request = session.newRequest();
            Turn turn = Turn.TIMED_OUT;
            try {
                turn = awaitTurn(key, request.member(), deadline, answers);
            } finally {
                if (turn != Turn.GRANTED) {
                    var unused = session.sendUntilAnswered(release);
                }
            }
            Optional<Hold> hold = turn == Turn.GRANTED
                    ? session.hold("a permit of semaphore '" + name + "'", request, release, answers)
                    : Optional.empty();
            if (hold.isPresent() || turn == Turn.TIMED_OUT || answers.isOver()) {
                return hold.map(Permit::new);
            }
        }
    }

    private enum Turn {
        GRANTED,
        TIMED_OUT,

        /** The row may be missing, or names an earlier incarnation. */
        START_AGAIN
    }

    private Turn awaitTurn(Key key, MemberId self, Deadline deadline, Deadline answers) {
        Session session = table.session();
        Outcome<CommitResult> written =
                table.submit(Transaction.builder().put(table.name(), key, MEMBER.encode(self)), answers);
        if (!session.succeeded(written)) {
            return Turn.START_AGAIN;
        }
        long revision = written.orThrow().revision();
        return table.await(KeyRange.prefix(prefix), deadline, () -> {
                    if (!session.group().self().equals(self)) {
                        return Optional.of(Turn.START_AGAIN);
                    }
                    return holdersBefore(revision, answers) < permits
                            ? Optional.of(Turn.GRANTED)
                            : Optional.<Turn>empty();
                })
                .orElse(Turn.TIMED_OUT);
    }

    /** Also deletes the rows of members that are gone. If that fails, the next caller tries again. */
    private int holdersBefore(long revision, Deadline deadline) {
        int holders = 0;
        for (Row row : table.scan(KeyRange.prefix(prefix), deadline).toList()) {
            if (table.session().isGone(MEMBER.decode(Table.bytes(row))::equals)) {
                var unused = table.database().delete(table.name(), row.key());
            } else if (row.revision() < revision) {
                holders++;
            }
        }
        return holders;
    }

    /** One permit of a semaphore. Thread-safe. */
    public static final class Permit implements AutoCloseable {

        private final Hold hold;

        private Permit(Hold hold) {
            this.hold = hold;
        }

        /** Whether the permit is neither closed nor known to be lost. See {@link Lease#isValid}. */
        public boolean isValid() {
            return hold.isValid();
        }

        /** Calls a listener if the permit is lost. See {@link Lease#onLost}. */
        public void onLost(Consumer<String> listener) {
            hold.onLost(listener);
        }

        /** Returns the permit, and waits as {@link DistributedLock#unlock} does. Has no effect if the permit is closed or lost. */
        @Override
        public void close() {
            hold.release();
        }
    }
}
