package org.consort.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.testkit.sim.Application;

/**
 * Processes compete for two rows, as etcd clients do: a conditional transaction writes both rows with a lease if they
 * are absent. The winner renews its lease a few times, and then lets it expire.
 */
final class LeasesWorkload implements Application {

    private static final String TABLE = "t";
    private static final Key LEADER = Key.of("leader");
    private static final Duration TIME = Duration.ofMillis(300);
    private static final int RENEWALS = 3;

    /** The winners' terms, keyed by the revision at which each was won. */
    private final TreeMap<Long, Term> terms = new TreeMap<>();

    private final List<String> violations = new ArrayList<>();
    private int claimsLeft = Integer.MAX_VALUE;
    private int goal = Integer.MAX_VALUE;

    /**
     * The time at which a winner learned that it had won, and the time until which the database guarantees its lease.
     */
    private static final class Term {
        long wonNanos;
        long promisedNanos;
    }

    @Override
    public void started(Process process) {
        process.after(60, () -> {
            Database database = process.group().get(Database.class);
            long asked = process.nowNanos();
            Outcome.of(database.grantLease(TABLE, TIME)).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Done<Long> lease) {
                    claim(process, lease.value(), asked);
                } else {
                    Outcome.of(database.create(TABLE)).thenRun(() -> started(process));
                }
            });
        });
    }

    private void claim(Process process, long lease, long askedNanos) {
        claimsLeft--;
        Transaction claim = Transaction.builder()
                .branch(
                        List.of(Comparison.of(TABLE, LEADER).version(Comparison.Operator.EQUAL, 0)),
                        Transaction.builder()
                                .putWithLease(TABLE, LEADER, new byte[1], lease)
                                .putWithLease(TABLE, Key.of("partner"), new byte[1], lease),
                        Transaction.builder())
                .scan(TABLE, KeyRange.all(), 2)
                .build();
        Outcome.of(process.group().get(Database.class).submit(claim)).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Done<CommitResult> done && hasWon(done.value())) {
                Term term = new Term();
                term.wonNanos = process.nowNanos();
                term.promisedNanos = askedNanos + TIME.toNanos();
                terms.put(done.value().revision(), term);
                renew(process, lease, term, RENEWALS);
            } else {
                started(process);
            }
        });
    }

    private boolean hasWon(CommitResult result) {
        List<Row> rows = result.ranges().get(0).rows();
        if (rows.size() != 2
                || rows.stream()
                        .anyMatch(row ->
                                row.version() != 1 || row.lease() != rows.get(0).lease())) {
            violations.add("Atomicity: at revision " + result.revision() + ", the rows are " + rows);
        }
        return result.branches().get(0);
    }

    private void renew(Process process, long lease, Term term, int left) {
        process.after(100, () -> {
            long asked = process.nowNanos();
            Outcome.of(process.group().get(Database.class).renewLease(TABLE, lease))
                    .thenAccept(outcome -> {
                        if (outcome.isDone()) {
                            term.promisedNanos = asked + TIME.toNanos();
                        }
                        if (outcome.isDone() && left > 1) {
                            renew(process, lease, term, left - 1);
                        } else {
                            started(process);
                        }
                    });
        });
    }

    @Override
    public void healed() {
        goal = terms.size() + 2;
        // Limit the remaining claims. Each process makes about 16 claims per second.
        claimsLeft = 500;
    }

    @Override
    public boolean isQuiescent() {
        return terms.size() >= goal || claimsLeft <= 0;
    }

    /** Returns the first violation. Must be called at the end of the run. */
    Optional<String> violation() {
        terms.forEach((revision, term) -> Optional.ofNullable(terms.lowerEntry(revision))
                .map(before -> before.getValue().promisedNanos - term.wonNanos)
                .filter(early -> early > 0)
                .ifPresent(early -> violations.add(
                        "NoEarlyExpiry: the claim at revision " + revision + " won " + early + " ns too early")));
        if (terms.size() < goal) {
            violations.add("Expiry: only " + terms.size() + " leases were ever held");
        }
        return violations.stream().findFirst();
    }
}
