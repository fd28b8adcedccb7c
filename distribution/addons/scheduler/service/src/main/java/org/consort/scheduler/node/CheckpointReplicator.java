package org.consort.scheduler.node;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.CheckpointTransfer;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.slf4j.Logger;

/**
 * Keeps enough copies of each archive. On its own thread, it periodically compares this member's disk with the
 * checkpoint table: it deletes obsolete archives, corrects the lists of holders, and replaces lost copies. Thread-safe.
 */
final class CheckpointReplicator implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(CheckpointReplicator.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long MAX_PERIOD_MILLIS = 30_000;
    private static final int PAUSE_FACTOR = 10;

    private final Group group;
    private final JobTable table;
    private final CheckpointStore store;
    private final CheckpointTransfer transfer;
    private final Timers thread;

    // The checks that have failed in this round and in the previous round. They are tracked so that a persistent
    // failure is logged only once.
    private Set<String> failing = new HashSet<>();
    private Set<String> failedBefore = Set.of();
    private long copyingNanos;

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    CheckpointReplicator(Group group, JobTable table, CheckpointStore store) {
        this.group = group;
        this.table = table;
        this.store = store;
        this.transfer = new CheckpointTransfer(group, store);
        this.thread = new Timers("consort-" + group.name() + "-checkpoints");
        thread.after(0, this::round);
    }

    /**
     * Runs one round of checks and schedules the next. The pause grows with the duration of the round, which is long if
     * there are thousands of results.
     */
    private void round() {
        long beganNanos = System.nanoTime();
        check("all jobs", this::checkAll);
        long pauseMillis = PAUSE_FACTOR * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos - copyingNanos);
        copyingNanos = 0;
        thread.after(
                TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_PERIOD_MILLIS, Math.max(PERIOD_MILLIS, pauseMillis))),
                this::round);
    }

    CheckpointStore store() {
        return store;
    }

    /** Returns the members that have a scheduler, and can therefore hold archives. */
    List<Member> members() {
        return table.offers().in(group.view()).members();
    }

    /**
     * Reads an archive into the stream, preferring this member's copy to the copies of other members. See
     * {@link CheckpointTransfer#read}.
     */
    void read(Manifest archive, OutputStream out) throws IOException, InterruptedException {
        List<MemberId> holders = archive.holdersAmong(group.view().members()).stream()
                .map(Member::id)
                .sorted(Comparator.comparing(holder -> !holder.equals(group.self())))
                .toList();
        transfer.read(archive.archive(), archive.bytes(), holders, out);
    }

    /**
     * The result of {@link #replicate}.
     *
     * @param archive the archive's manifest, with its updated holders
     * @param failures why copying to members that have a scheduler has failed; empty if no attempted copy failed
     */
    record Copies(Manifest archive, int wanted, String failures) {

        /** Returns the manifest. Throws if there are fewer copies than wanted. */
        Manifest all() throws IOException {
            if (archive.holders().size() < wanted) {
                throw new IOException("it has " + archive.holders().size() + " of " + wanted + " copies ("
                        + (failures.isEmpty() ? "too few members have a scheduler" : failures) + ")");
            }
            return archive;
        }

        /** Like {@code all}, but accepts fewer copies if the only reason is that no other member has a scheduler. */
        Manifest allPossible() throws IOException {
            return failures.isEmpty() ? archive : all();
        }
    }

    /** Returns how many members should keep a copy of each of the job's archives. */
    static int copies(JobSpec spec) {
        return spec.checkpoint().map(CheckpointPolicy::copies).orElse(CheckpointPolicy.DEFAULT_COPIES);
    }

    /**
     * Copies an archive from this member to other members, until enough members have it or all members have been tried.
     */
    Copies replicate(Manifest archive, int copies) throws InterruptedException {
        // Try all members, not only those that have published an offer, because a new scheduler may not have published
        // one yet.
        List<Member> candidates = new ArrayList<>(group.view().members());
        List<Member> holders = new ArrayList<>(archive.holdersAmong(members()));
        candidates.stream()
                .filter(member -> member.name().equals(group.self().name()) && !holders.contains(member))
                .forEach(holders::add);
        candidates.removeAll(holders);
        // Shuffle the members in a different order for each job, to spread the load.
        Collections.shuffle(
                candidates,
                new Random(new SplittableRandom(archive.archive().job().hashCode()).nextLong()));
        StringJoiner failures = new StringJoiner("; ");
        while (holders.size() < copies && !candidates.isEmpty()) {
            Member next = preferOtherHost(candidates, holders);
            candidates.remove(next);
            try {
                if (transfer.copyTo(next, archive.archive(), archive.bytes(), !candidates.isEmpty())) {
                    holders.add(next);
                }
            } catch (IOException e) {
                failures.add(next.name() + ": " + e.getMessage());
            }
        }
        Stream<String> names = Stream.concat(
                holders.stream().map(Member::name), Stream.of(group.self().name()));
        return new Copies(archive.heldBy(names), copies, failures.toString());
    }

    static Member preferOtherHost(List<Member> candidates, List<Member> holders) {
        Set<String> used = holders.stream().flatMap(CheckpointReplicator::hosts).collect(Collectors.toSet());
        return candidates.stream()
                .filter(member -> hosts(member).noneMatch(used::contains))
                .findFirst()
                .orElse(candidates.get(0));
    }

    private static Stream<String> hosts(Member member) {
        return member.addresses().values().stream().map(address -> address.replaceFirst(":\\d+$", ""));
    }

    private void checkAll() throws IOException {
        failedBefore = failing;
        failing = new HashSet<>();
        if (group.state() != Group.State.ACTIVE || !table.tablesExist()) {
            return;
        }
        for (ArchiveId archive : store.list()) {
            check(archive.fileName(), () -> removeIfGarbage(archive));
        }
        List<Member> members = members();
        for (String id : table.checkpoints().ids()) {
            check("job " + id, () -> {
                for (Manifest archive : table.checkpoints().known(id).committed()) {
                    correctHolders(archive);
                }
                for (Manifest archive : table.checkpoints().known(id).committed()) {
                    correctCopies(archive, members);
                }
            });
        }
    }

    private void removeIfGarbage(ArchiveId archive) throws IOException {
        if (!table.checkpoints().isGarbage(archive)) {
            return;
        }
        if (table.checkpoints().isOrphaned(archive)) {
            store.setAside(archive);
        } else {
            store.delete(archive);
        }
    }

    private void correctHolders(Manifest checkpoint) throws IOException, InterruptedException {
        String self = group.self().name();
        boolean isHere = store.contains(checkpoint.archive());
        if (isHere != checkpoint.holders().contains(self)) {
            CheckpointTransfer.await(table.checkpoints()
                    .updateHolders(
                            checkpoint.archive(),
                            names -> isHere
                                    ? Stream.concat(names, Stream.of(self))
                                    : names.filter(name -> !name.equals(self))));
        }
    }

    /**
     * Adjusts the number of copies of an archive. The first holder replaces lost copies. If there are too many copies,
     * because missing holders have returned, the last holders delete theirs, but only once the job has finished and its
     * archives no longer change.
     */
    private void correctCopies(Manifest archive, List<Member> members) throws IOException, InterruptedException {
        List<Member> holders = archive.holdersAmong(members);
        int own = holders.stream().map(Member::id).toList().indexOf(group.self());
        Optional<Job> job = own < 0
                ? Optional.empty()
                : table.known(archive.archive().job()).map(VersionedJob::job);
        int copies = job.map(found -> copies(found.spec())).orElse(holders.size());
        boolean isFinal = job.filter(found -> found.state().isFinal()).isPresent();
        // If this member's archive is only a link, it keeps the job's directory on a disk that is full, so move it to
        // another member.
        boolean movesAway = isFinal && members.size() > copies && store.isLink(archive.archive());
        int wanted = Math.min(movesAway ? copies + 1 : copies, members.size());
        if ((own == 0 || movesAway) && holders.size() < wanted) {
            long beganNanos = System.nanoTime();
            Copies more = replicate(archive, wanted);
            copyingNanos += System.nanoTime() - beganNanos;
            CheckpointTransfer.await(table.checkpoints()
                    .updateHolders(
                            archive.archive(), names -> Stream.concat(names, more.archive().holders().stream())));
            holders = more.allPossible().holdersAmong(members);
        }
        if (isFinal && holders.size() > copies && (movesAway || own >= copies)) {
            giveUpCopy(
                    archive.archive(),
                    holders.stream()
                            .map(Member::name)
                            .filter(name -> !name.equals(group.self().name()))
                            .limit(copies)
                            .toList());
        }
    }

    /**
     * Deletes this member's copy if the given other members are still holders. The check is a transaction, so that two
     * members cannot both delete their copies, each relying on the other's.
     */
    private void giveUpCopy(ArchiveId archive, List<String> others) throws IOException, InterruptedException {
        String self = group.self().name();
        CheckpointRow row = CheckpointTransfer.await(table.checkpoints().updateHolders(archive, names -> {
            List<String> all = names.toList();
            return all.stream().filter(name -> !name.equals(self) || !all.containsAll(others));
        }));
        if (row.committed().stream()
                .anyMatch(each ->
                        each.archive().equals(archive) && !each.holders().contains(self))) {
            store.delete(archive);
        }
    }

    /**
     * Runs a check and logs its failure. A failure does not affect the other checks, and the next round tries again.
     */
    private void check(String subject, Check check) {
        try {
            check.run();
        } catch (IOException | RuntimeException e) {
            if (!thread.isClosed() && failing.add(subject) && !failedBefore.contains(subject)) {
                LOG.warn("group={} can't maintain the archives of {}: {}", group.name(), subject, e.toString());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.closeNow();
        transfer.close();
    }
}
