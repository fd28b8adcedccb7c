package org.consort.scheduler.node;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.scheduler.JobSpec;

/**
 * The table of offers, with one row for each member that has a scheduler. An offer states how many slots the member
 * has, which jobs it declines, and how many slots it has reserved for a job with several ranks. Such a job starts in
 * one transaction, on the condition that the offers that it uses are unchanged, so it gets either all its slots or
 * none. Thread-safe.
 */
final class OfferTable {

    static final String NAME = "scheduler.offers";

    /** The key of the reason for declining jobs that also pauses the running jobs. */
    static final String PAUSED = "paused";

    private static final Pattern TEXT =
            Pattern.compile("slots=(\\d{1,5}) reserved=(\\d{1,5}) job=(\\S*) revision=(\\d{1,18}) stops=(\\d{1,18})");
    private static final Pattern DECLINED = Pattern.compile("(?m)^declines (\\w+) (.*)");

    /**
     * The capacity that a member offers for jobs.
     *
     * @param revision the revision of the job for which slots are reserved; the reservation lapses when the job's
     *     revision changes
     * @param stopMillis if the member is stopping, how long its jobs have to exit; otherwise 0
     * @param declined the reasons why the member cannot run certain jobs, by the {@linkplain Needs#key key} of the
     *     jobs' requirements
     */
    record Offer(int slots, int reserved, String job, long revision, long stopMillis, Map<String, String> declined) {

        Offer(int slots, int reserved, String job, long revision) {
            this(slots, reserved, job, revision, 0, Map.of());
        }

        Offer with(long newStopMillis, Map<String, String> newDeclined) {
            return new Offer(slots, reserved, job, revision, newStopMillis, newDeclined);
        }

        static Offer none(int slots) {
            return new Offer(slots, 0, "", 0);
        }

        int reservedFor(VersionedJob queued) {
            return queued.id().equals(job) && queued.revision() == revision ? reserved : 0;
        }
    }

    /** An offer with the revision of its row. */
    record Published(Member member, Offer offer, long revision) {}

    /** The offers of a view's members. */
    record Offers(List<Published> all) {

        List<Member> members() {
            return all.stream().map(Published::member).toList();
        }

        /**
         * Returns a message that lists the members that decline a job with these requirements, and their reasons; empty
         * if no member declines it.
         */
        String declines(Needs needs) {
            Map<String, List<String>> byReason = new TreeMap<>();
            all.forEach(each -> Optional.ofNullable(each.offer().declined().get(needs.key()))
                    .ifPresent(why -> byReason.computeIfAbsent(why, none -> new ArrayList<>())
                            .add(each.member().name())));
            return byReason.entrySet().stream()
                    .map(each -> "declined by " + String.join(", ", each.getValue()) + ": " + each.getKey())
                    .collect(Collectors.joining("; "));
        }

        /**
         * Returns a message that lists which of the given nodes keep a running job from making progress, and why; empty
         * if none does.
         */
        String delays(Stream<String> nodes) {
            return nodes.sorted()
                    .flatMap(node -> all.stream()
                            .filter(each -> each.member().name().equals(node))
                            .findFirst()
                            .map(each -> Stream.ofNullable(
                                            each.offer().declined().get(PAUSED))
                                    .map(why -> "paused on " + node + ", because " + why))
                            .orElse(Stream.of("waits for the scheduler of " + node + ": start it, or cancel the job")))
                    .collect(Collectors.joining("; "));
        }

        /**
         * Returns the reason why a job with several ranks or with checkpoints could not start even if all slots were
         * free, if there is one.
         */
        Optional<String> obstacle(JobSpec spec, Needs needs, Predicate<String> isOperator) {
            List<Published> eligible = all.stream()
                    .filter(each -> each.offer().slots() > 0
                            && spec.target().allows(each.member())
                            && !each.offer().declined().containsKey(needs.key()))
                    .toList();
            int slots = eligible.stream().mapToInt(each -> each.offer().slots()).sum();
            if (spec.ranks() == 1 && (slots == 0 || spec.checkpoint().isEmpty())) {
                return Optional.empty();
            } else if (slots < spec.ranks()) {
                return Optional.of("needs " + spec.ranks() + " slots, but the members that may run it have " + slots);
            }
            return eligible.stream()
                            .anyMatch(each -> isOperator.test(each.member().name()))
                    ? Optional.empty()
                    : Optional.of(
                            "needs a slot on a member in security.operators, because other members run what it starts or saves");
        }

        /**
         * Assigns the job's ranks to the member {@code first} and as few other members as possible. Returns an empty
         * map if the members have not reserved enough slots.
         */
        Map<MemberId, Integer> place(VersionedJob queued, MemberId first) {
            List<Published> sorted = all.stream()
                    .filter(each -> queued.job().spec().target().allows(each.member()))
                    .sorted(Comparator.comparing(
                                    (Published each) -> !each.member().id().equals(first))
                            .thenComparingInt(each -> -each.offer().reservedFor(queued)))
                    .toList();
            Map<MemberId, Integer> slots = new HashMap<>();
            int missing = queued.job().spec().ranks();
            for (Published each : sorted) {
                int taken = Math.min(missing, each.offer().reservedFor(queued));
                if (taken > 0) {
                    slots.put(each.member().id(), taken);
                    missing -= taken;
                }
            }
            return missing == 0 && slots.containsKey(first) ? slots : Map.of();
        }

        /** Begins a transaction that fails if one of these members has changed its offer. */
        Transaction.Builder ifUnchanged(Set<MemberId> members) {
            Transaction.Builder conditions = Transaction.builder();
            all.stream()
                    .filter(each -> members.contains(each.member().id()))
                    .forEach(each ->
                            conditions.ifRevision(NAME, Key.of(each.member().name()), each.revision()));
            return conditions;
        }
    }

    private final Database database;

    OfferTable(Database database) {
        this.database = database;
    }

    /** Returns the offers of a view's members, as read from this member's replica. */
    Offers in(View view) {
        return new Offers(
                view.members().stream().flatMap(member -> of(member).stream()).toList());
    }

    /** Returns a member's offer. The row counts only if the member's current incarnation has written it. */
    Optional<Published> of(Member member) {
        return database.get(NAME, Key.of(member.name()))
                .filter(row -> row.writer().equals(Optional.of(member.id())))
                .flatMap(row -> TEXT.matcher(row.text())
                        .results()
                        .findFirst()
                        .map(text -> new Offer(
                                Integer.parseInt(text.group(1)),
                                Integer.parseInt(text.group(2)),
                                text.group(3),
                                Long.parseLong(text.group(4)),
                                Long.parseLong(text.group(5)),
                                DECLINED.matcher(row.text())
                                        .results()
                                        .collect(Collectors.toMap(
                                                line -> line.group(1), line -> line.group(2), (one, other) -> one))))
                        .map(offer -> new Published(member, offer, row.revision())));
    }

    /**
     * Writes an offer. If the offer replaces a reservation, the write fails if the job with that reservation has
     * started in the meantime, because its slots are then not free.
     */
    CompletableFuture<Outcome<CommitResult>> publish(Member self, Offer offer, Optional<Offer> replaced) {
        Transaction.Builder write = Transaction.builder();
        replaced.ifPresent(old -> write.ifRevision(JobTable.JOBS, Key.of(old.job()), old.revision()));
        StringBuilder text = new StringBuilder("slots=" + offer.slots() + " reserved=" + offer.reserved() + " job="
                + offer.job() + " revision=" + offer.revision() + " stops=" + offer.stopMillis());
        offer.declined().forEach((key, why) -> text.append("\ndeclines " + key + " " + why));
        return Outcome.of(database.submit(
                write.put(NAME, Key.of(self.name()), text.toString().getBytes(StandardCharsets.UTF_8))
                        .build()));
    }

    CompletableFuture<Long> withdraw(MemberId self) {
        return database.delete(NAME, Key.of(self.name()));
    }

    Registration watch(Runnable changed) {
        return database.watch(Watch.of(NAME, KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                changed.run();
            }

            @Override
            public void compacted(long after, long to) {
                changed.run();
            }
        });
    }
}
