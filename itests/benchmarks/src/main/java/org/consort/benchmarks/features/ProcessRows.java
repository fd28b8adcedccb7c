package org.consort.benchmarks.features;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.consort.benchmarks.CpuLoad;
import org.consort.benchmarks.IdleMembers;
import org.consort.benchmarks.IdleRun;
import org.consort.benchmarks.Options;
import org.consort.benchmarks.ResultLine;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;

/**
 * What a member costs in a JVM of its own, with the JVM's default flags: its start, and its idle time. Consort's member
 * is the example of the README.
 */
final class ProcessRows {

    /** An idle member uses so little processor time that it is measured this many times as long as other rows. */
    private static final int IDLE_FACTOR = 25;

    private ProcessRows() {}

    static void addTo(RowList rows) {
        for (String peer : List.of("JGroups", "Hazelcast")) {
            rows.one("start", Input.fixed("a JVM joins a group, beside " + peer), start("Consort"), start(peer));
        }
        addIdle(rows, "idle.cpu", line -> line.number("cpu_pct"), Sample.Unit.PERCENT_OF_CORE);
        addIdle(rows, "idle.memory", line -> line.number("rss_mb") * (1 << 20), Sample.Unit.BYTES);
    }

    private static void addIdle(RowList rows, String feature, ToDoubleFunction<ResultLine> cost, Sample.Unit unit) {
        rows.one(feature, Input.fixed("each of two members"), idle("Consort", cost, unit), idle("JGroups", cost, unit));
    }

    private static Side start(String product) {
        return new Side(product, trial -> time -> {
            IdleMembers members = new IdleMembers(
                    product.toLowerCase(Locale.ROOT),
                    Options.of(List.of()),
                    trial.testbed().newFolders());
            try (ProcessCluster processes = ProcessCluster.onLoopback()) {
                members.startNext(processes);
                // Let the first member's JIT compiler calm down.
                Await.elapse(time);
                List<ProcessHandle> earlier = processes.processes();
                long beginNanos = System.nanoTime();
                members.startNext(processes);
                long nanos = System.nanoTime() - beginNanos;
                List<ProcessHandle> joiner = processes.processes().stream()
                        .filter(process -> !earlier.contains(process))
                        .toList();
                return Sample.timed(1, nanos, CpuLoad.now(joiner).oursNanos());
            }
        });
    }

    private static Side idle(String product, ToDoubleFunction<ResultLine> cost, Sample.Unit unit) {
        return new Side(product, trial -> time -> {
            long millis = IDLE_FACTOR * time.toMillis();
            List<String> words = List.of(product.toLowerCase(Locale.ROOT), "warm=" + millis, "meas=" + millis);
            return Sample.of(
                    cost.applyAsDouble(
                            IdleRun.of(words, trial.testbed().newFolders()).run()),
                    unit);
        });
    }
}
