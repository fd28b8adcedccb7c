package org.consort.scheduler.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.internal.Daemons;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.CheckpointTransfer;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps enough copies of each checkpoint. On its own thread, it regularly compares this member's disk with the table: it deletes obsolete archives,
 * corrects the lists of holders, and replaces lost copies. Thread-safe.
 */
final class CheckpointReplicator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointReplicator.class);
    private static final long PERIOD_MILLIS = 500;

    private final Group group;
    private final JobTable table;
    private final CheckpointStore store;
    private final CheckpointTransfer transfer;
    private final ScheduledExecutorService thread;

    // What has failed in this round and in the one before, so that a lasting failure is logged only once.
    private Set<String> failing = new HashSet<>();
    private Set<String> failedBefore = Set.of();

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    CheckpointReplicator(Group group, JobTable table, CheckpointStore store) {
        this.group = group;
        this.table = table;
        this.store = store;
        this.transfer = new CheckpointTransfer(group, store);
        this.thread = Executors.newSingleThreadScheduledExecutor(
                task -> Daemons.create(task, "consort-" + group.name() + "-checkpoints"));
        var unused = thread.scheduleWithFixedDelay(
                () -> check("all jobs", this::checkAll), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    CheckpointStore store() {
        return store;
    }

    /** The members that have a scheduler, and so can hold checkpoints. */
    List<Member> members() {
        return table.offers().in(group.view()).members();
    }

    /** Returns when this member has a verified copy. */
    void fetch(Manifest checkpoint) throws IOException, InterruptedException {
        List<MemberId> others = checkpoint.holdersAmong(members()).stream()
                .map(Member::id)
                .filter(holder -> !holder.equals(group.self()))
                .toList();
        transfer.fetch(checkpoint.archive(), checkpoint.bytes(), others);
    }

    /**
     * Copies an archive of this member until enough members have it, and returns their names.
     *
     * @throws IOException if too few members accept it
     */
    List<String> replicate(Manifest checkpoint, int copies) throws IOException, InterruptedException {
        List<Member> candidates = new ArrayList<>(members());
        List<Member> holders = new ArrayList<>(checkpoint.holdersAmong(candidates));
        candidates.removeAll(holders);
        // Each job has its own order, which spreads the load.
        Collections.shuffle(candidates, new Random(checkpoint.archive().job().hashCode()));
        StringJoiner failures = new StringJoiner("; ").setEmptyValue("too few members have a scheduler");
        while (holders.size() < copies) {
            if (candidates.isEmpty()) {
                throw new IOException("it has " + holders.size() + " of " + copies + " copies (" + failures + ")");
            }
            Member next = preferOtherHost(candidates, holders);
            candidates.remove(next);
            try {
                transfer.copyTo(next, checkpoint.archive(), checkpoint.bytes());
                holders.add(next);
            } catch (IOException e) {
                failures.add(next.name() + ": " + e.getMessage());
            }
        }
        return holders.stream().map(Member::name).toList();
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
        for (String id : table.checkpoints().ids()) {
            check("job " + id, () -> {
                for (Manifest checkpoint : table.checkpoints().known(id).committed()) {
                    correctHolders(checkpoint);
                }
                for (Manifest checkpoint : table.checkpoints().known(id).committed()) {
                    replaceLostCopies(checkpoint);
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

    /** This is the task of the first holder. */
    private void replaceLostCopies(Manifest checkpoint) throws IOException, InterruptedException {
        List<Member> holders = checkpoint.holdersAmong(members());
        if (holders.isEmpty() || !holders.get(0).id().equals(group.self())) {
            return;
        }
        int copies = table.known(checkpoint.archive().job())
                .flatMap(known -> known.job().spec().checkpoint())
                .map(CheckpointPolicy::copies)
                .orElse(0);
        if (holders.size() < copies) {
            List<String> more = replicate(checkpoint, copies);
            CheckpointTransfer.await(table.checkpoints()
                    .updateHolders(checkpoint.archive(), names -> Stream.concat(names, more.stream())));
        }
    }

    /** A failure does not hold up the other checks, and the next round tries again. */
    private void check(String subject, Check check) {
        try {
            check.run();
        } catch (IOException | RuntimeException e) {
            if (!thread.isShutdown() && failing.add(subject) && !failedBefore.contains(subject)) {
                LOG.warn("group={} can't maintain the checkpoints of {}: {}", group.name(), subject, e.toString());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        transfer.close();
    }
}
