package org.consort.demo.driver;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * Assigns each line to a member, and retries until the line is in the group's text. If the member dies or cannot
 * determine the outcome, the line waits until the log shows whether it was ordered. If it was not, the line is assigned
 * again.
 */
final class LineFeeder {

    /** A member with this many unanswered lines receives no further lines until it has answered some. */
    private static final int WINDOW = 2048;

    private static final int BURST = 600;
    private static final double BURST_CEILING = 0.4;

    /** The minimum rate in lines per second. At a lower rate, the demo would seem to have stopped. */
    private static final double LEAST_RATE = 20;

    private final List<String> lines;
    private final double rate;
    private final Deque<Integer> again = new ArrayDeque<>();
    private final String[] owner;
    private final boolean[] finished;
    private final long[] micros;
    private int next;
    private int done;
    private int resubmitted;
    private int turn;
    private double ceiling;
    private double credit;
    private long lastNanos;

    LineFeeder(List<String> lines, double rate) {
        this.lines = lines;
        this.rate = rate;
        this.owner = new String[lines.size()];
        this.finished = new boolean[lines.size()];
        this.micros = new long[lines.size()];
        Arrays.fill(owner, "");
    }

    /**
     * Limits the assignment of lines to this fraction of the text (0 to 1). The rate slows down as it approaches that
     * limit, so that the lines do not run out.
     */
    void feedUpTo(double part) {
        ceiling = part;
    }

    /** Distributes the input lines that are due by now among the members that are up. */
    void feed(Collection<ObservedMember> members, long nowNanos) {
        List<ObservedMember> ready =
                members.stream().filter(ObservedMember::isUp).toList();
        double elapsed = lastNanos == 0 ? 0 : (nowNanos - lastNanos) / 1e9;
        lastNanos = nowNanos;
        if (ready.isEmpty()) {
            return;
        }
        while (!again.isEmpty() && assign(ready, again.peek())) {
            again.remove();
            resubmitted++;
        }
        credit = Math.min(credit + elapsed * pace(), rate);
        while (credit >= 1 && next < lines.size() && again.isEmpty() && assign(ready, next)) {
            next++;
            credit--;
        }
    }

    /** Assigns many lines at once, or fewer if the text is short. */
    void burst(Collection<ObservedMember> members) {
        List<ObservedMember> ready =
                members.stream().filter(ObservedMember::isUp).toList();
        int end = Math.min(next + BURST, (int) (BURST_CEILING * lines.size()));
        while (next < end && assign(ready, next)) {
            next++;
        }
    }

    /** The current rate, in lines per second. */
    private double pace() {
        if (ceiling >= 1) {
            return rate;
        }
        if (ceiling <= 0) {
            return 0;
        }
        double left = ceiling * lines.size() - next;
        return Math.min(rate, Math.max(Math.min(LEAST_RATE, left), left / 2));
    }

    private boolean assign(List<ObservedMember> ready, int line) {
        for (int tries = 0; tries < ready.size(); tries++) {
            ObservedMember member = ready.get(Math.floorMod(turn++, ready.size()));
            if (member.outstanding() < WINDOW) {
                owner[line] = member.name();
                member.outstanding(1);
                member.send("line " + member.name() + " " + line + " " + lines.get(line));
                return true;
            }
        }
        return false;
    }

    /** Records that a line has been added to the group's text. */
    void done(int line, long tookMicros) {
        if (!finished[line]) {
            finished[line] = true;
            micros[line] = tookMicros;
            done++;
        }
    }

    /**
     * Queues a line for resubmission. The line must certainly be absent from the text, and its previous member must be
     * unable to add it later.
     */
    void retry(int line) {
        if (!finished[line]) {
            owner[line] = "";
            again.add(line);
        }
    }

    /** Returns the lines that were assigned to the given member and have not been answered. */
    List<Integer> pendingAt(String member) {
        return java.util.stream.IntStream.range(0, next)
                .filter(line -> !finished[line] && owner[line].equals(member))
                .boxed()
                .toList();
    }

    boolean isFinished() {
        return done == lines.size();
    }

    int done() {
        return done;
    }

    int given() {
        return next;
    }

    int size() {
        return lines.size();
    }

    /** Returns how often a line was resubmitted because the earlier submission had certainly failed. */
    int resubmitted() {
        return resubmitted;
    }

    /** A percentile, from 0 to 1, of the time from submission to decision, in microseconds. */
    long percentileMicros(double part) {
        long[] known = Arrays.stream(micros).filter(each -> each > 0).sorted().toArray();
        return known.length == 0 ? 0 : known[Math.min(known.length - 1, (int) (known.length * part))];
    }
}
