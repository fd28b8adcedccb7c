package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consort.processes.Await;

/** Checks the members' deliveries at the end of every run, after all senders have stopped. */
final class DeliveryCheck {

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_NANOS = 50_000_000;

    private final List<ResultLine> tallies;

    DeliveryCheck(List<ResultLine> tallies) {
        this.tallies = tallies;
    }

    /**
     * Stops the senders and waits until all members have delivered all messages. The wait has a timeout, because
     * messages may have been lost.
     */
    static DeliveryCheck of(MemberProcesses members) throws IOException, InterruptedException {
        members.sendToAll("STOP");
        long end = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (true) {
            List<ResultLine> tallies =
                    members.ask("TALLY").stream().map(ResultLine::parse).toList();
            if (isSettled(tallies) || System.nanoTime() > end) {
                return new DeliveryCheck(tallies);
            }
            Await.sleepUntil(System.nanoTime() + POLL_NANOS);
        }
    }

    /**
     * Returns a line with the keys {@code order}, {@code bad}, {@code dups}, {@code lost} and {@code refused}. The
     * value of {@code order} is {@code same} if all members delivered the same messages in the same order,
     * {@code DIFFERS} if their deliveries diverged, and {@code unfinished} if some members only lack messages at the
     * end.
     */
    ResultLine line(boolean ordersTotally) {
        long lost = tallies.stream()
                .mapToLong(tally -> Math.max(0, tally.count("sent") - tally.count("own")))
                .sum();
        return new ResultLine()
                .add("order", ordersTotally ? order() : "n/a")
                .add("bad", sum("bad"))
                .add("dups", sum("dups"))
                .add("lost", lost)
                .add("refused", sum("refused"));
    }

    /**
     * Compares the members' delivery orders. A message that no member delivered does not affect this result; it is
     * counted as bad and lost instead.
     */
    private String order() {
        boolean differs = tallies.stream().anyMatch(tally -> tallies.stream().anyMatch(other -> differ(tally, other)));
        return differs ? "DIFFERS" : haveSame(tallies, "total") ? "same" : "unfinished";
    }

    private static boolean differ(ResultLine one, ResultLine two) {
        boolean asMany = one.text("total").equals(two.text("total"));
        return asMany ? !one.text("hash").equals(two.text("hash")) : !sameMarks(one, two);
    }

    private static boolean sameMarks(ResultLine one, ResultLine two) {
        String shorter = one.text("marks");
        String longer = two.text("marks");
        return shorter.length() < longer.length() ? longer.startsWith(shorter) : shorter.startsWith(longer);
    }

    private static boolean isSettled(List<ResultLine> tallies) {
        return tallies.stream()
                        .allMatch(
                                tally -> tally.text("done").equals("true") && tally.count("sent") == tally.count("own"))
                && haveSame(tallies, "total");
    }

    private long sum(String key) {
        return tallies.stream().mapToLong(tally -> tally.count(key)).sum();
    }

    private static boolean haveSame(List<ResultLine> tallies, String key) {
        return tallies.stream().map(tally -> tally.text(key)).distinct().count() == 1;
    }
}
