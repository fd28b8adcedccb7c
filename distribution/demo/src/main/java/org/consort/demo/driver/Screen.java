package org.consort.demo.driver;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Shows the progress: events as lines and, on a terminal, a block below them that is redrawn ten times a second. */
final class Screen {

    private static final long LIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PLAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int BAR = 30;
    private static final int EVENT_INDENT = 11;
    private static final int LINE_INDENT = 8;

    private final PrintStream out;
    private final boolean live;
    private final int columns;
    private final long startNanos = System.nanoTime();
    private List<String> block = List.of();
    private long shownNanos = startNanos;
    private int shownDone = -1;

    Screen(PrintStream out, boolean live, int columns) {
        this.out = out;
        this.live = live;
        this.columns = columns;
    }

    /** Seconds since the start. */
    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Prints an event, with its time. */
    void printEvent(String event) {
        print(String.format(Locale.ROOT, "%7.2f s  %s", seconds(), event), EVENT_INDENT);
    }

    /** Prints a line, wrapped between words if it is wider than the terminal. */
    void print(String line) {
        print(line, LINE_INDENT);
    }

    private void print(String line, int indent) {
        erase();
        if (live) {
            wrap(line, columns - 1, indent).forEach(out::println);
        } else {
            out.println(line);
        }
        draw();
        out.flush();
    }

    /**
     * Breaks a line into parts of at most this many columns. All parts but the first are indented. A longer word is not
     * broken.
     */
    static List<String> wrap(String line, int width, int indent) {
        List<String> parts = new ArrayList<>();
        String rest = line;
        while (rest.length() > width) {
            int end = rest.lastIndexOf(' ', width);
            if (end <= indent) {
                break;
            }
            parts.add(rest.substring(0, end).stripTrailing());
            rest = " ".repeat(indent) + rest.substring(end).strip();
        }
        parts.add(rest);
        return parts;
    }

    /** Shows the status of the members, unless it was already shown within the refresh interval. */
    void show(Collection<ObservedMember> members, LineFeeder feeder, long nowNanos) {
        if (nowNanos - shownNanos < (live ? LIVE_NANOS : PLAIN_NANOS)) {
            return;
        }
        shownNanos = nowNanos;
        if (live) {
            erase();
            block = block(members, feeder);
            draw();
            out.flush();
        } else if (feeder.done() != shownDone && feeder.given() > 0) {
            shownDone = feeder.done();
            printEvent(bar(feeder) + "  " + summary(members));
        }
    }

    /** Removes the live status block from the screen. */
    void end() {
        erase();
        block = List.of();
        out.flush();
    }

    private void erase() {
        if (!block.isEmpty()) {
            out.print("\u001b[" + block.size() + "A\u001b[J");
        }
    }

    private void draw() {
        for (String line : block) {
            out.println(line.length() < columns ? line : line.substring(0, columns - 1));
        }
    }

    private List<String> block(Collection<ObservedMember> members, LineFeeder feeder) {
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("  " + bar(feeder) + String.format(Locale.ROOT, "  %.1f s", seconds()));
        for (ObservedMember member : members) {
            lines.add(row(member));
        }
        return lines;
    }

    private static String row(ObservedMember member) {
        boolean oldest = member.isUp()
                && member.view().oldest().filter(member.view().self()::equals).isPresent();
        return String.format(
                Locale.ROOT,
                "  %-3s pid %-7d %-9s %-19s %,9d lines  %s",
                member.name(),
                member.container().pid(),
                member.state(),
                view(member.view()),
                member.delivered(),
                oldest ? "oldest" : "");
    }

    private static String view(ObservedMember.ReportedView view) {
        return view.number() == 0
                ? "no view yet"
                : "view " + view.number() + ", " + view.members().size() + " members";
    }

    private static String bar(LineFeeder feeder) {
        int full = (int) ((long) feeder.done() * BAR / feeder.size());
        return "[" + "#".repeat(full) + "-".repeat(BAR - full) + "] "
                + String.format(Locale.ROOT, "%,d of %,d lines", feeder.done(), feeder.size());
    }

    private static String summary(Collection<ObservedMember> members) {
        return String.join(
                "  ",
                members.stream()
                        .map(member -> member.name() + " " + member.state())
                        .toList());
    }
}
