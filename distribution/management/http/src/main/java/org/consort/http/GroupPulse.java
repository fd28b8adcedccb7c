package org.consort.http;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.Statistics;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.commands.GroupJson;

/**
 * Samples the state of a group once a second while clients are watching. All watchers share each sample. A sample
 * contains counters but no messages, so the group's load does not affect a browser. There is no sampling thread: when a
 * sample is due, the first waiting watcher takes it. Thread-safe.
 */
final class GroupPulse {

    private static final long EACH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEPT = 120;
    private static final int BREAK_SECONDS = 5;

    /**
     * The sample of one second.
     *
     * @param number the sequence number of the sample
     * @param rates the rates that the plots show
     * @param facts the state of the group and its members
     */
    record Sample(long number, Map<String, Object> rates, Map<String, Object> facts) {}

    private final String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final Group group;
    private final RecentMessages messages;
    private final ReadProbe probe;
    private final HistogramDelta latencies = new HistogramDelta();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition more = lock.newCondition();
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long taken;
    private long takenNanos = System.nanoTime() - EACH_NANOS;
    private long entries = -1;
    private long bytes;
    private boolean closed;

    GroupPulse(Group group) {
        this.group = group;
        this.messages = new RecentMessages(group);
        this.probe = new ReadProbe(group);
    }

    String name() {
        return group.name();
    }

    /** Returns a text that differs after each restart of the node, and whenever the group is opened again. */
    String id() {
        return id;
    }

    RecentMessages messages() {
        return messages;
    }

    /**
     * Waits for a sample that is newer than the sample with the given number. Returns empty once sampling is closed.
     */
    Optional<Sample> next(long number) throws InterruptedException {
        lock.lock();
        try {
            // The latest sample may be stale, because it was taken for an earlier watcher.
            while (!closed && (taken <= number || System.nanoTime() - takenNanos > 2 * EACH_NANOS)) {
                long left = EACH_NANOS - (System.nanoTime() - takenNanos);
                if (left <= 0) {
                    take();
                } else {
                    more.awaitNanos(left);
                }
            }
            return closed ? Optional.empty() : Optional.of(samples.getLast());
        } finally {
            lock.unlock();
        }
    }

    /** Returns a sample that is less than a second old, without waiting for the next one. */
    Sample latest() {
        lock.lock();
        try {
            if (samples.isEmpty() || System.nanoTime() - takenNanos >= EACH_NANOS) {
                take();
            }
            return samples.getLast();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the rates of the last two minutes in which there were watchers, before a sample, oldest first. */
    List<Map<String, Object>> ratesBefore(Sample sample) {
        lock.lock();
        try {
            return samples.stream()
                    .filter(each -> each.number() < sample.number())
                    .map(Sample::rates)
                    .toList();
        } finally {
            lock.unlock();
        }
    }

    private void take() {
        long now = System.nanoTime();
        double seconds = (now - takenNanos) / 1e9;
        takenNanos = now;
        Statistics statistics = group.statistics();
        Map<String, Object> rates = rates(statistics, seconds);
        Map<String, Object> read = probe.take(now);
        Map<String, Object> delivery = statistics
                .histogram("delivery.latency.histogram")
                .map(latencies::take)
                .orElse(Map.of());
        // What was measured before a break in the sampling, or before the group stopped, is not its latency now.
        boolean isCurrent = seconds < BREAK_SECONDS && group.state() == Group.State.ACTIVE;
        rates.put("read", isCurrent ? read : Map.of());
        rates.put("delivery", isCurrent ? delivery : Map.of());
        Map<String, Object> facts = new LinkedHashMap<>(GroupJson.group(group));
        Optional<View> view = GroupJson.viewOf(group);
        facts.put(
                "members",
                view.map(each -> MemberMetrics.all(each, group, statistics)).orElse(List.of()));
        facts.put("models", models());
        samples.add(new Sample(++taken, rates, facts));
        if (samples.size() > KEPT) {
            samples.remove();
        }
        more.signalAll();
    }

    private List<String> models() {
        return group.status().versions().stream()
                .map(VersionLevel::module)
                .filter(module -> !module.equals(VersionLevel.HOST))
                .toList();
    }

    /**
     * Computes the rates since the previous sample. The counters are totals since the node started, so a rate needs two
     * samples that were taken a short time apart.
     */
    private Map<String, Object> rates(Statistics statistics, double seconds) {
        long entriesNow = statistics.number("entries");
        long bytesNow = statistics.number("bytes");
        boolean close = entries >= 0 && seconds < BREAK_SECONDS;
        Map<String, Object> rates = new LinkedHashMap<>();
        rates.put("time", System.currentTimeMillis());
        rates.put("entries", close ? Math.round((entriesNow - entries) / seconds) : 0);
        rates.put("bytes", close ? Math.round((bytesNow - bytes) / seconds) : 0);
        entries = entriesNow;
        bytes = bytesNow;
        return rates;
    }

    /** Stops sampling, and wakes all waiting watchers. */
    void close() {
        lock.lock();
        try {
            closed = true;
            more.signalAll();
        } finally {
            lock.unlock();
        }
        messages.close();
    }
}
