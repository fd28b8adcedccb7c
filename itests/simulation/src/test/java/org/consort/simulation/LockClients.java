package org.consort.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/**
 * Simulated applications that take turns holding one lock. Checks the rule <em>Exclusive</em>: the lock never has two
 * holders, and its fencing tokens increase. As with {@code DistributedLock}, a holder relies on the lock for three
 * quarters of the suspicion timeout, counted from the start of its last successful request for a read point.
 */
final class LockClients {

    private static final String TABLE = "locks";
    private static final long TURN_NANOS = 20_000 * VirtualClock.MILLI;

    private final VirtualClock clock;
    private final Map<Group, Client> clients = new HashMap<>();
    private long lastToken;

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
        private boolean isWaiting;
        private boolean isReleasing;

        Client(Group group) {
            this.group = group;
            this.owner = group.self();
            this.leaseNanos = group.status().suspicionTimeout().toNanos() / 4 * 3;
        }

        boolean holds() {
            return handle.isPresent()
                    && !isReleasing
                    && owner.equals(group.self())
                    && clock.nowNanos() - confirmedNanos < leaseNanos;
        }

        void act() {
            long now = clock.nowNanos();
            if (isWaiting) {
                return;
            }
            if (handle.isEmpty() || !owner.equals(group.self())) {
                acquire();
            } else if (isReleasing
                    || now - grantedNanos > TURN_NANOS
                    || now - Math.max(grantedNanos, confirmedNanos) >= leaseNanos) {
                release();
            } else {
                group.readPoint().thenRun(() -> confirmedNanos = Math.max(confirmedNanos, now));
            }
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
                        confirmedNanos = grantedNanos - leaseNanos;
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
