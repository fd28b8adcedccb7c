package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.consort.processes.Await;

/**
 * The workloads that silence a member, the victim, for a while: {@code pause} and {@code cut}. Measures how long
 * clients of the other members wait, and when the victim serves again. Finally, it checks that every member has every
 * acknowledged write.
 */
final class SilenceWork {

    private static final Duration LONG_ANSWER = Duration.ofMinutes(5);
    private static final long AGREE_NANOS = 5_000_000_000L;
    private static final long POLL_NANOS = 200_000_000;
    private static final int NOBODY = -1;

    /**
     * How long clients stay idle after the scheduled time of a fault. This is long enough for the command that injects
     * the fault, and shorter than any timeout.
     */
    private static final long FAULT_DELAY_NANOS = 50_000_000;

    private final RunPlan plan;
    private final Options options;
    private final MemberProcesses members;

    // These lists hold one value per fault, in milliseconds.
    private final List<Double> waits = new ArrayList<>();
    private final List<Double> victimWaits = new ArrayList<>();
    private final List<Double> returns = new ArrayList<>();

    /** The index of the victim that did not serve again within the time limit, or {@code NOBODY}. */
    private int absent = NOBODY;

    SilenceWork(RunPlan plan, MemberProcesses members) {
        this.plan = plan;
        this.options = plan.options();
        this.members = members;
    }

    ResultLine run() throws IOException, InterruptedException {
        if (options.words().containsKey("state")) {
            ask(0, "FILL");
            for (int i = 0; i < members.size(); i++) {
                ask(i, "SIZE");
            }
        }
        members.ask("GO");
        Await.sleepUntil(System.nanoTime() + plan.warmNanos());
        long beganNanos = System.nanoTime();
        CpuLoad before = CpuLoad.now(members.processes());
        do {
            fault();
        } while (waits.size() < options.number("faults", 1) && absent == NOBODY);
        long endedNanos = System.nanoTime();
        ResultLine load = CpuLoad.now(members.processes()).since(before, endedNanos - beganNanos);
        return new ResultLine()
                .add("wait_ms", median(waits))
                .add("back_ms", absent == NOBODY ? median(returns) : "never")
                .add("waits_ms", each(waits))
                .add("backs_ms", each(returns))
                .add("victim_wait_ms", median(victimWaits))
                .addAll(members.stopped(beganNanos, endedNanos))
                .addAll(load)
                .addAll(check());
    }

    private void fault() throws IOException, InterruptedException {
        int victim = victim();
        if (plan.idleNanos() > 0) {
            long faultNanos = System.nanoTime() + plan.idleNanos();
            members.ask("REST", String.valueOf(faultNanos + FAULT_DELAY_NANOS));
            Await.sleepUntil(faultNanos);
        }
        members.ask("WAIT");
        long healedNanos = silence(victim, Duration.ofMillis(options.number("time", 3000)));
        members.send(victim, "SERVE " + options.number("limit", 24_000));
        String served = members.await(victim, "SERVE", LONG_ANSWER);
        if (served.equals("never")) {
            absent = victim;
        } else {
            returns.add((Long.parseLong(served) - healedNanos) / 1e6);
        }
        // Keep measuring for a while, because the victim's return may still delay the other members.
        Await.sleepUntil(System.nanoTime() + options.number("rest", 1500) * 1_000_000);
        List<Double> longest = new ArrayList<>();
        members.ask("WAIT").forEach(nanos -> longest.add(Long.parseLong(nanos) / 1e6));
        victimWaits.add(longest.remove(victim));
        waits.add(longest.stream().max(Double::compare).orElseThrow());
    }

    /** Pauses the victim or cuts it off for the given duration, and returns the time at which the fault ended. */
    private long silence(int victim, Duration time) throws IOException, InterruptedException {
        if (plan.work() == Work.PAUSE) {
            members.freeze(victim, time);
            return System.nanoTime();
        }
        members.network().cut(victim + 1, options.text("drop", "both"));
        Await.elapse(time);
        // Take the time before healing, because the command keeps running for a while after it has removed the packet
        // filter rules.
        long healedNanos = System.nanoTime();
        members.network().heal();
        return healedNanos;
    }

    private int victim() throws IOException, InterruptedException {
        String wanted = options.text("victim", "leader");
        if (!List.of("leader", "follower", "youngest").contains(wanted)) {
            throw new IllegalArgumentException("victim=" + wanted + ": leader, follower or youngest is needed");
        }
        long endNanos = System.nanoTime() + AGREE_NANOS;
        // The role that a member reports may be stale after a fault.
        do {
            List<String> answers = members.ask(wanted.equals("youngest") ? "YOUNGEST" : "LEADER");
            int found = answers.indexOf("true");
            if (found >= 0 && found == answers.lastIndexOf("true")) {
                return wanted.equals("follower") ? (found + 1) % members.size() : found;
            }
            Await.sleepUntil(System.nanoTime() + POLL_NANOS);
        } while (System.nanoTime() < endNanos);
        throw new IOException("the members do not agree which one is the " + wanted);
    }

    private ResultLine check() throws IOException, InterruptedException {
        members.ask("STOP");
        BitSet acknowledged = new BitSet();
        members.ask("ACKNOWLEDGED").forEach(keys -> acknowledged.or(SilenceMember.keys(keys)));
        long endNanos = System.nanoTime() + options.number("settle", 5000) * 1_000_000;
        while (true) {
            List<BitSet> rows = new ArrayList<>();
            for (int i = 0; i < members.size(); i++) {
                if (i != absent) {
                    rows.add(SilenceMember.keys(ask(i, "ROWS")));
                }
            }
            ResultLine line = compare(acknowledged, rows);
            if ((line.count("lost") == 0 && line.text("order").equals("same")) || System.nanoTime() > endNanos) {
                return line;
            }
            Await.sleepUntil(System.nanoTime() + POLL_NANOS);
        }
    }

    /**
     * Compares the members' rows with each other and with the acknowledged writes. A write counts as lost if it was
     * acknowledged and any member lacks it.
     */
    static ResultLine compare(BitSet acknowledged, List<BitSet> rows) {
        BitSet everywhere = (BitSet) acknowledged.clone();
        rows.forEach(everywhere::and);
        return new ResultLine()
                .add("acknowledged", acknowledged.cardinality())
                .add("order", rows.stream().distinct().count() == 1 ? "same" : "DIFFERS")
                .add("lost", acknowledged.cardinality() - everywhere.cardinality());
    }

    private String ask(int member, String order) throws IOException, InterruptedException {
        members.send(member, order);
        return members.await(member, order, LONG_ANSWER);
    }

    private static String median(List<Double> millis) {
        return format(Median.of(millis));
    }

    private static String each(List<Double> millis) {
        return millis.stream().map(SilenceWork::format).collect(Collectors.joining(","));
    }

    private static String format(double millis) {
        return String.format(Locale.ROOT, "%.0f", millis);
    }
}
