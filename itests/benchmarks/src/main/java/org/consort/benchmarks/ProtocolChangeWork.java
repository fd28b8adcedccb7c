package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consort.processes.Await;

/**
 * The workload that changes the protocol repeatedly under full load, and measures how long deliveries pause at each
 * member. As a baseline, it measures the pauses in equally long time spans just before the changes, because deliveries
 * pause even without a change on a machine with few cores.
 */
final class ProtocolChangeWork {

    private static final Duration EACH = Duration.ofSeconds(2);
    private static final long SETTLE_NANOS = 500_000_000;

    private final RunPlan plan;
    private final MemberProcesses members;

    ProtocolChangeWork(RunPlan plan, MemberProcesses members) {
        this.plan = plan;
        this.members = members;
    }

    ResultLine run(long start) throws IOException, InterruptedException {
        int times = Math.toIntExact(plan.options().number("switches", 100));
        long restMillis = plan.options().number("rest", 50);
        Await.sleepUntil(start + plan.warmNanos());
        // Warm up with an even number of changes, so that the group ends up on its initial protocol.
        int first = Math.toIntExact(plan.options().number("before", 200) / 2 * 2);
        if (first > 0) {
            change(first, restMillis);
            Await.sleepUntil(System.nanoTime() + SETTLE_NANOS);
        }
        long baselineFrom = System.nanoTime();
        Await.sleepUntil(baselineFrom + times * restMillis * 1_000_000);
        CpuLoad before = CpuLoad.now(members.processes());
        long began = System.nanoTime();
        ResultLine switched = change(times, restMillis);
        long over = System.nanoTime();
        CpuLoad after = CpuLoad.now(members.processes());
        Await.sleepUntil(over + SETTLE_NANOS);
        List<TimeSpan> spans = TimeSpan.read(switched.text("spans"));
        ResultLine line = new ResultLine().add("switches", switched.text("changed"));
        pauses(line, "pause", longest(spans));
        pauses(line, "calm", longest(baselineSpans(baselineFrom, began, (over - began) / times)));
        line.add("change_max_ms", switched.text("longest_ms"));
        for (int i = 0; i < members.size(); i++) {
            members.send(i, "PAUSES");
            line.add("own_" + i, members.await(i, "PAUSES", EACH));
        }
        return line.addAll(members.stopped(began, over)).addAll(after.since(before, over - began));
    }

    private ResultLine change(int times, long restMillis) throws IOException, InterruptedException {
        members.send(0, "SWITCH " + times + " " + restMillis);
        return ResultLine.parse(members.await(0, "SWITCHED", EACH.multipliedBy(times + 1L)));
    }

    /** Divides the interval into as many spans of this length as fit. Returns the whole interval if no span fits. */
    private static List<TimeSpan> baselineSpans(long from, long until, long length) {
        List<TimeSpan> spans = new ArrayList<>();
        for (long at = from; at + length <= until; at += length) {
            spans.add(new TimeSpan(at, at + length));
        }
        return spans.isEmpty() ? List.of(new TimeSpan(from, until)) : spans;
    }

    /** Returns, for each span, the longest gap between deliveries at any member, in microseconds. */
    private long[] longest(List<TimeSpan> spans) throws IOException, InterruptedException {
        long[] longest = new long[spans.size()];
        for (String answer : members.ask("GAPS", TimeSpan.write(spans))) {
            long[] gaps =
                    Arrays.stream(answer.split(",")).mapToLong(Long::parseLong).toArray();
            for (int i = 0; i < longest.length; i++) {
                longest[i] = Math.max(longest[i], gaps[i]);
            }
        }
        return longest;
    }

    private static void pauses(ResultLine line, String name, long[] micros) {
        long[] sorted = micros.clone();
        Arrays.sort(sorted);
        line.add(name + "_p50_ms", at(sorted, 0.50), 1)
                .add(name + "_p90_ms", at(sorted, 0.90), 1)
                .add(name + "_p99_ms", at(sorted, 0.99), 1)
                .add(name + "_max_ms", at(sorted, 1), 1);
    }

    /** Returns the given quantile of the sorted values, converted from microseconds to milliseconds. */
    private static double at(long[] sorted, double part) {
        return sorted[Math.max(0, (int) Math.ceil(part * sorted.length) - 1)] / 1e3;
    }
}
