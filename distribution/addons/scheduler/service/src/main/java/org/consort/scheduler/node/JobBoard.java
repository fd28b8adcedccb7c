package org.consort.scheduler.node;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;

/**
 * This member's copy of all jobs, kept up to date by a watch. The jobs of each state are in the order of their
 * submission. One thread changes it. Any thread may call {@link #get}, {@link #all} and {@link #heapBytes()}.
 */
final class JobBoard {

    private static final int BATCH_SIZE = 100;
    private static final int JOB_BYTES = 768;
    private static final int TEXT_BYTES = 72;

    private final Map<String, VersionedJob> all = new ConcurrentHashMap<>();
    private final Map<Job.State, TreeMap<Long, VersionedJob>> byState = new EnumMap<>(Job.State.class);
    private final TreeMap<Long, VersionedJob> finished = new TreeMap<>();

    private final AtomicLong heapBytes = new AtomicLong();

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
        heapBytes.addAndGet(heapBytes(latest.job().spec()));
        if (!latest.job().state().isFinal() || !hasFiles.test(latest.id())) {
            listOf(latest.job()).put(latest.job().index(), latest);
        }
    }

    void remove(String id) {
        VersionedJob gone = all.remove(id);
        if (gone != null) {
            heapBytes.addAndGet(-heapBytes(gone.job().spec()));
            listOf(gone.job()).remove(gone.job().index());
        }
    }

    void replaceAll(List<VersionedJob> jobs) {
        all.clear();
        heapBytes.set(0);
        byState.clear();
        finished.clear();
        jobs.forEach(this::put);
    }

    /** Returns about how much memory all jobs take. */
    long heapBytes() {
        return heapBytes.get();
    }

    /** Returns about how much memory a job takes. With many short variables, that is eight times its row. */
    static long heapBytes(JobSpec spec) {
        Map<String, String> properties = spec.target().properties();
        return JOB_BYTES
                + Stream.of(
                                spec.command(),
                                spec.directory().stream().toList(),
                                spec.after(),
                                spec.environment().keySet(),
                                spec.environment().values(),
                                properties.keySet(),
                                properties.values())
                        .flatMap(Collection::stream)
                        .mapToLong(text -> TEXT_BYTES + 2L * text.length())
                        .sum();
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
