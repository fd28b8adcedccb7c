package org.consort.scheduler.node;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.scheduler.Job;

/**
 * This member's copy of all jobs, kept up to date by a watch. The jobs of each state are in the order of their
 * submission. Not thread-safe.
 */
final class JobBoard {

    private static final int BATCH_SIZE = 100;

    private final Map<String, VersionedJob> all = new HashMap<>();
    private final Map<Job.State, TreeMap<Long, VersionedJob>> byState = new EnumMap<>(Job.State.class);
    private final TreeMap<Long, VersionedJob> finished = new TreeMap<>();

    private final Predicate<String> hasFiles;

    /**
     * Creates an empty board. A finished job for which {@code hasFiles} is true does not count towards the history
     * limit, and is therefore never removed as excess history.
     */
    JobBoard(Predicate<String> hasFiles) {
        this.hasFiles = hasFiles;
    }

    void put(VersionedJob latest) {
        remove(latest.id());
        all.put(latest.id(), latest);
        if (!latest.job().state().isFinal() || !hasFiles.test(latest.id())) {
            listOf(latest.job()).put(latest.job().index(), latest);
        }
    }

    void remove(String id) {
        VersionedJob gone = all.remove(id);
        if (gone != null) {
            listOf(gone.job()).remove(gone.job().index());
        }
    }

    void replaceAll(List<VersionedJob> jobs) {
        all.clear();
        byState.clear();
        finished.clear();
        jobs.forEach(this::put);
    }

    Optional<VersionedJob> get(String id) {
        return Optional.ofNullable(all.get(id));
    }

    Collection<VersionedJob> all() {
        return all.values();
    }

    Collection<VersionedJob> in(Job.State state) {
        return byState.computeIfAbsent(state, none -> new TreeMap<>()).values();
    }

    /**
     * Returns the oldest finished jobs that exceed the limit {@code kept}, except for jobs that queued jobs depend on.
     */
    List<VersionedJob> excessHistory(int kept) {
        int excess = finished.size() - kept;
        if (excess <= 0) {
            return List.of();
        }
        Set<String> needed = new HashSet<>();
        in(Job.State.QUEUED)
                .forEach(waiting -> needed.addAll(waiting.job().spec().after()));
        return finished.values().stream()
                .filter(old -> !needed.contains(old.id()))
                .limit(Math.min(excess, BATCH_SIZE))
                .toList();
    }

    private TreeMap<Long, VersionedJob> listOf(Job job) {
        return job.state().isFinal() ? finished : byState.computeIfAbsent(job.state(), none -> new TreeMap<>());
    }
}
