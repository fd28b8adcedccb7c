package org.consort.benchmarks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import org.consort.processes.Await;

/** One benchmark run on one group, which produces one result line. */
final class GroupRun {

    private static final long HEADSTART_NANOS = 300_000_000;
    private static final int NOBODY = -1;

    /** With {@code warm=auto}, the first measurement has its middle at this time after the start. */
    private static final long EARLY_NANOS = 15_000_000_000L;

    /** The JVMs are warm when the JIT compiler takes less than this share of their processor time. */
    private static final double WARM_COMPILER_PERCENT = 5;

    private static final long WARM_LIMIT_NANOS = 600_000_000_000L;

    private final RunPlan plan;
    private final RunFolders folders;

    GroupRun(RunPlan plan, RunFolders folders) {
        this.plan = plan;
        this.folders = folders;
    }

    /**
     * Performs the run. Failures inside the group are reported in the result line.
     *
     * @throws IOException if the group did not start, or a member failed that the workload did not kill
     */
    ResultLine run() throws IOException, InterruptedException {
        folders.create();
        try (MemberProcesses members = MemberProcesses.start(plan, folders)) {
            if (plan.work().isSilence()) {
                return head().addAll(new SilenceWork(plan, members).run());
            }
            int leader = members.ask("LEADER").indexOf("true");
            long start = System.nanoTime() + HEADSTART_NANOS + plan.idleNanos();
            int sender = plan.work().hasOneSender() ? soleSender(leader) : NOBODY;
            for (int i = 0; i < members.size(); i++) {
                members.send(i, "GO " + start + " " + (sender == NOBODY || sender == i));
            }
            ResultLine line = head();
            if (plan.work() == Work.FAIL) {
                return line.addAll(new FailureWork(plan, members, leader).run(start));
            }
            if (plan.work() == Work.HANDOVER) {
                return line.addAll(new FailureWork(plan, members, leader).handOver(start));
            }
            if (plan.work() == Work.SWITCH) {
                return line.addAll(new ProtocolChangeWork(plan, members).run(start))
                        .addAll(DeliveryCheck.of(members).line(plan.product().ordersTotally()));
            }
            line.addAll(
                            plan.isWarmUpAutomatic()
                                    ? measureUntilWarm(members, start)
                                    : measure(members, start + plan.warmNanos()))
                    .add("leader", leader);
            return (sender == NOBODY ? line : line.add("sender_index", sender))
                    .addAll(DeliveryCheck.of(members).line(plan.product().ordersTotally()));
        } finally {
            folders.remove();
        }
    }

    /**
     * Returns the beginning of the result line, which holds the parameters of the run. Lines with the same beginning
     * are comparable.
     */
    private ResultLine head() {
        ResultLine line = new ResultLine()
                .add("peer", plan.product().word())
                .add("work", plan.work().word())
                .add("size", plan.size())
                .add("n", plan.members());
        plan.options().words().forEach(line::add);
        return plan.work().kills() || plan.work().isSilence() ? line : line.add("window", plan.window());
    }

    private int soleSender(int leader) {
        boolean leads = plan.options().text("sender", "follower").equals("leader");
        return leads && leader >= 0 ? leader : (Math.max(leader, 0) + 1) % plan.members();
    }

    /** Repeats the measurement, and returns the first result for which the JIT compiler was quiet. */
    private ResultLine measureUntilWarm(MemberProcesses members, long start) throws IOException, InterruptedException {
        if (!CompilerLoad.now(members.processes()).isKnown()) {
            throw new IOException("warm=auto needs Linux and HotSpot's JIT compiler: give the warm-up in milliseconds");
        }
        long from = start + Math.max(0, EARLY_NANOS - plan.measuredNanos() / 2);
        ResultLine early = measure(members, from);
        ResultLine line = early;
        while (line.number("jit_pct") >= WARM_COMPILER_PERCENT) {
            from = System.nanoTime() + HEADSTART_NANOS;
            if (from - start > WARM_LIMIT_NANOS) {
                throw new IOException("after ten minutes, the JIT compiler still takes " + line.text("jit_pct")
                        + " % of the processor time: give the warm-up in milliseconds");
            }
            line = measure(members, from);
        }
        return line.add("warm_s", (from - start) / 1e9, 0).add("early_msgs_s", early.text("msgs_s"));
    }

    private ResultLine measure(MemberProcesses members, long from) throws IOException, InterruptedException {
        List<ProcessHandle> processes = members.processes();
        members.sendToAll("MEASURE " + from);
        // This extra call loads the classes that it needs before the measurement begins.
        CpuLoad.now(processes);
        Await.sleepUntil(from);
        CpuLoad before = CpuLoad.now(processes);
        CompilerLoad compilersBefore = CompilerLoad.now(processes);
        Await.sleepUntil(from + plan.measuredNanos());
        CpuLoad after = CpuLoad.now(processes);
        CompilerLoad compilers = CompilerLoad.now(processes);
        List<ResultLine> results = new ArrayList<>();
        members.await("RESULT").forEach(answer -> results.add(ResultLine.parse(answer)));
        DoubleStream each = results.stream().mapToDouble(r -> r.number("all"));
        double rate = plan.work().isOnMap() ? each.sum() : each.min().orElse(0);
        double cores = after.coresSince(before, plan.measuredNanos());
        ResultLine line = new ResultLine()
                .add("msgs_s", rate, 0)
                .add("mb_s", rate * plan.size() / 1e6, 1)
                .add(
                        "member_max_s",
                        results.stream().mapToDouble(r -> r.number("all")).max().orElse(0),
                        0);
        if (plan.linkMbits() > 0) {
            line.add("link_pct", 100 * rate * plan.size() / plan.limitBytesPerSecond(), 1);
        }
        for (int i = 0; i < results.size() && plan.memoryNanos() > 0; i++) {
            line.add("live_mb_" + i, results.get(i).text("live_mb"))
                    .add("rss_mb_" + i, results.get(i).text("rss_mb"));
        }
        for (String key : List.of("write_ms", "alloc_b_op", "elections", "view_changes", "bypasses")) {
            results.stream()
                    .filter(result -> result.has(key))
                    .mapToDouble(result -> result.number(key))
                    .max()
                    .ifPresent(most -> line.add(key, most, 0));
        }
        if (compilers.isKnown()) {
            line.add(
                    "jit_pct",
                    100 * compilers.nanosSince(compilersBefore) / Math.max(1, cores * plan.measuredNanos()),
                    1);
        }
        return line.addAll(latency(results))
                .add("cpu_us_op", cores * 1e6 / Math.max(1, rate), 2)
                .addAll(members.stopped(from, from + plan.measuredNanos()))
                .addAll(after.since(before, plan.measuredNanos()));
    }

    /** Returns the latency percentiles of the sender with the highest median latency. */
    private static ResultLine latency(List<ResultLine> results) {
        ResultLine worst = results.stream()
                .filter(result -> result.count("timed") > 0)
                .max(Comparator.comparingDouble(result -> result.number("p50_us")))
                .orElse(results.get(0));
        ResultLine line = new ResultLine();
        for (String key : List.of("p50_us", "p99_us", "p999_us", "max_us")) {
            line.add(key, worst.text(key));
        }
        return line;
    }
}
