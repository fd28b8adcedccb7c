package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consort.processes.Await;

/** The workloads that kill a member and measure how long the others stall. */
final class FailureWork {

    private static final long POLL_NANOS = 200_000_000;

    /** How long to keep observing after deliveries resume, because a second pause may follow the first delivery. */
    private static final long AFTERMATH_NANOS = 1_500_000_000;

    /** How long a request for a lock gets to reach the lock's queue. */
    private static final long QUEUE_NANOS = 1_000_000_000;

    private static final long LIMIT_MILLIS = 24_000;

    private final RunPlan plan;
    private final MemberProcesses members;
    private final int leader;

    FailureWork(RunPlan plan, MemberProcesses members, int leader) {
        this.plan = plan;
        this.members = members;
        this.leader = leader;
    }

    ResultLine run(long start) throws IOException, InterruptedException {
        Await.sleepUntil(start + plan.warmNanos());
        int victim = victim();
        long killedAt = System.nanoTime();
        members.kill(victim);
        long goneAt = System.nanoTime();
        // Wait before the first poll, because polling takes CPU time away from the surviving members.
        Await.sleepUntil(goneAt + POLL_NANOS);
        CpuLoad before = CpuLoad.now(members.processes());
        watch(killedAt, goneAt);
        ResultLine stopped = members.stopped(killedAt, System.nanoTime());
        ResultLine load = CpuLoad.now(members.processes()).since(before, System.nanoTime() - goneAt - POLL_NANOS);
        ResultLine check = DeliveryCheck.of(members).line(plan.product().ordersTotally());
        return gaps().add("dying_ms", (goneAt - killedAt) / 1e6, 1)
                .add("leader", leader)
                .add("victim_index", victim)
                .addAll(stopped)
                .addAll(load)
                .addAll(check);
    }

    /**
     * Ends the warm-up, kills a member that holds a lock, and measures how long it takes until a waiting member gets
     * the lock.
     *
     * @throws IOException if the waiting member gets the lock before the kill, or not within the limit
     */
    ResultLine handOver(long start) throws IOException, InterruptedException {
        Await.sleepUntil(start + plan.warmNanos());
        ResultLine check = DeliveryCheck.of(members).line(plan.product().ordersTotally());
        int victim = victim();
        members.send(victim, "LOCK");
        members.await(victim, "LOCK", limit());
        members.send((victim + 1) % members.size(), "LOCK");
        Await.sleepUntil(System.nanoTime() + QUEUE_NANOS);
        long killedAt = System.nanoTime();
        members.kill(victim);
        long goneAt = System.nanoTime();
        // The waiting member now has the victim's index, unless the victim was the last member.
        long grantedAt = Long.parseLong(members.await(victim % members.size(), "LOCK", limit()));
        if (grantedAt < killedAt) {
            throw new IOException("two members held the lock before the kill");
        }
        return new ResultLine()
                .add("handover_ms", (grantedAt - killedAt) / 1e6, 1)
                .add("dying_ms", (goneAt - killedAt) / 1e6, 1)
                .add("leader", leader)
                .add("victim_index", victim)
                .addAll(check);
    }

    private Duration limit() {
        return Duration.ofMillis(plan.options().number("limit", LIMIT_MILLIS));
    }

    private int victim() {
        int first = Math.max(leader, 0);
        return plan.options().text("victim", "leader").equals("leader") ? first : (first + 1) % members.size();
    }

    private void watch(long killedAt, long goneAt) throws IOException, InterruptedException {
        members.sendToAll("KILLED " + killedAt + " " + goneAt);
        long end = killedAt + limit().toNanos();
        while (System.nanoTime() < end && members.ask("PROGRESS").contains("false")) {
            Await.sleepUntil(System.nanoTime() + POLL_NANOS);
        }
        Await.sleepUntil(System.nanoTime() + AFTERMATH_NANOS);
    }

    private ResultLine gaps() throws IOException, InterruptedException {
        List<ResultLine> gaps =
                members.ask("GAP").stream().map(ResultLine::parse).toList();
        boolean never = gaps.stream().anyMatch(gap -> gap.number("recover_ms") < 0);
        return new ResultLine()
                .add("gap_ms", worst(gaps, "gap_ms"), 1)
                .add("recover_ms", never ? "never" : String.valueOf(worst(gaps, "recover_ms")))
                .add("prior_gap_ms", worst(gaps, "prior_gap_ms"), 1);
    }

    private static double worst(List<ResultLine> lines, String key) {
        return lines.stream().mapToDouble(line -> line.number(key)).max().orElse(0);
    }
}
