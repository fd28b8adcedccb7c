package org.consort.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/**
 * Simulated applications that take turns holding one lock. Checks the rule <em>Exclusive</em>: the lock never has two
 * holders, and its fencing tokens increase. As with {@code DistributedLock}, a holder forfeits the lock when no read
 * point has confirmed it for three quarters of the suspicion timeout. It then works on for a while before it unlocks.
 * It counts as a holder until it unlocks or its node begins to leave, but at most for the lock delay after its last
 * confirmation.
 */
final class LockClients {

    /** The default of {@code database.lock.delay.ms}. */
    static final long DELAY_MILLIS = 15_000;

    /** How long a holder works on after it has noticed the loss of the lock. */
    static final long WORK_MILLIS = 2_000;

    private static final String TABLE = "locks";
    private static final long TURN_NANOS = 20_000 * VirtualClock.MILLI;

    private final VirtualClock clock;
    private final Map<Group, Client> clients = new HashMap<>();
    private long lastToken;
    private long grantedToken;

    LockClients(VirtualClock clock) {
        this.clock = clock;
    }

    /** Lets each application act, and checks the rule. Returns the name of the current holder. */
    Optional<String> step(List<SimMachine> machines) {
        List<Client> holders = machines.stream()
                .flatMap(machine -> machine.group().stream().map(group -> step(machine, group)))
                .filter(Client::holds)
                .toList();
        if (holders.size() > 1) {
            throw new AssertionError("Exclusive: the lock is held by "
                    + holders.stream().map(client -> client.owner).toList());
        }
        for (Client holder : holders) {
            long token = holder.handle.orElseThrow().token().index();
            if (token < lastToken) {
                throw new AssertionError("Exclusive: " + holder.owner + " has token " + token + " after " + lastToken);
            }
            lastToken = token;
        }
        return holders.stream().map(client -> client.owner.name()).findFirst();
    }

    /** Returns the greatest token that was granted, even if its holder has not confirmed it yet. */
    long grantedToken() {
        return grantedToken;
    }

    private Client step(SimMachine machine, Group group) {
        Client client = clients.computeIfAbsent(group, Client::new);
        machine.execute(client::act);
        return client;
    }

    private final class Client {
        private final Group group;
        private final long leaseNanos;
        private MemberId owner;
        private Optional<LockHandle> handle = Optional.empty();
        private long grantedNanos;
        private long confirmedNanos;
        private OptionalLong lostNanos = OptionalLong.empty();
        private boolean isWaiting;
        private boolean isReleasing;
        private boolean isLeaving;

        Client(Group group) {
            this.group = group;
            this.owner = group.self();
            this.leaseNanos = group.status().suspicionTimeout().toNanos() / 4 * 3;
            CompletableFuture<Void> leaves = new CompletableFuture<>();
            try {
                leaves.thenRun(group.delayLeave(limit -> {
                    isLeaving = true;
                    leaves.complete(null);
                })::close);
            } catch (NotExecutedException hasBegun) {
                isLeaving = true;
            }
        }

        boolean holds() {
            return handle.isPresent()
                    && !isReleasing
                    && !isLeaving
                    && clock.nowNanos() - confirmedNanos < DELAY_MILLIS * VirtualClock.MILLI;
        }

        void act() {
            long now = clock.nowNanos();
            if (isWaiting) {
                return;
            }
            ExtendedDatabase database = ExtendedDatabase.of(group.get(Database.class));
            if (handle.isEmpty()) {
                acquire();
            } else if (isReleasing || now >= workEndNanos()) {
                release();
            } else if (lostNanos.isEmpty()) {
                check(database, handle.orElseThrow(), now);
            }
        }

        private long workEndNanos() {
            return lostNanos.isPresent()
                    ? lostNanos.getAsLong() + WORK_MILLIS * VirtualClock.MILLI
                    : grantedNanos + TURN_NANOS;
        }

        private void check(ExtendedDatabase database, LockHandle lock, long now) {
            if (!owner.equals(group.self()) || now - Math.max(grantedNanos, confirmedNanos) >= leaseNanos) {
                lostNanos = OptionalLong.of(now);
                database.forfeit(lock);
                return;
            }
            group.readPoint().thenRun(() -> {
                if (handle.equals(Optional.of(lock)) && database.isHeld(lock)) {
                    confirmedNanos = Math.max(confirmedNanos, now);
                }
            });
        }

        private void acquire() {
            Database database = group.get(Database.class);
            handle = Optional.empty();
            owner = group.self();
            isWaiting = true;
            Outcome.of(Outcome.of(database.create(TABLE))
                            .thenCompose(exists -> database.lock(LockRequest.exclusive(TABLE, Key.of("job")))))
                    .thenAccept(outcome -> {
                        isWaiting = false;
                        isReleasing = false;
                        handle = outcome.isDone() ? Optional.of(outcome.orThrow()) : Optional.empty();
                        grantedNanos = clock.nowNanos();
                        confirmedNanos = grantedNanos - DELAY_MILLIS * VirtualClock.MILLI;
                        lostNanos = OptionalLong.empty();
                        handle.ifPresent(lock -> grantedToken =
                                Math.max(grantedToken, lock.token().index()));
                    });
        }

        private void release() {
            isReleasing = true;
            isWaiting = true;
            Outcome.of(group.get(Database.class).unlock(handle.orElseThrow())).thenAccept(outcome -> {
                isWaiting = false;
                if (outcome.isDone() || outcome instanceof Outcome.Rejected) {
                    handle = Optional.empty();
                }
            });
        }
    }
}
