package org.consort.demo.driver;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The steps of the demo. A group forms; its oldest member is killed; a new one joins; the group changes its protocol,
 * and changes it back; one member is paused until the others exclude it, and rejoins. Meanwhile all members submit the
 * lines of a text.
 */
final class Scenario {

    /**
     * The timeout of each step, which is far more than any step should take. When it expires, the demo fails and
     * reports the step.
     */
    private static final double TIMEOUT_SECONDS = 30;

    /** How long after a view change a fault may still affect deliveries. */
    private static final long AFTER_MICROS = 1_000_000;

    /**
     * The delay between a burst of lines and the kill. It is about the time needed to order a line, so that some of the
     * lines in flight reach the log and some do not.
     */
    private static final long HALFWAY_NANOS = 1_500_000;

    private final Options options;
    private final InputText text;
    private final DemoRun run;
    private final Screen screen;
    private final DemoResult result;

    Scenario(Options options, InputText text, DemoRun run, DemoResult result) {
        this.options = options;
        this.text = text;
        this.run = run;
        this.screen = run.screen();
        this.result = result;
    }

    void run() throws IOException, InterruptedException {
        form();
        long began = System.nanoTime();
        feedUntil(0.15, 0.30);
        killOldest();
        join();
        run.feeder().feedUpTo(0.85);
        run.await("a third of the text", TIMEOUT_SECONDS, () -> part() >= 0.35);
        new ProtocolChange(run, result).thereAndBack(options.protocols(), up());
        pause();
        run.feeder().feedUpTo(1);
        run.await("the whole text", lastSeconds(), run.feeder()::isFinished);
        result.recordSubmissions(run.feeder(), System.nanoTime() - began);
        compare();
    }

    private void form() throws IOException, InterruptedException {
        long began = System.nanoTime();
        for (int number = 0; number < options.members(); number++) {
            run.startMember(options, name(number));
        }
        screen.printEvent("started " + options.members() + " containers: " + pids());
        run.await(
                "a group of " + options.members(),
                Math.max(TIMEOUT_SECONDS, options.formSeconds().orElse(0.0)),
                () -> run.members().stream()
                        .allMatch(member ->
                                member.isUp() && member.view().members().size() == options.members()));
        double seconds = (System.nanoTime() - began) / 1e9;
        screen.printEvent(
                String.format(Locale.ROOT, "a ring of %d formed, %.2f s after the start", options.members(), seconds));
        result.formed(seconds);
        options.formSeconds()
                .ifPresent(most -> result.check(
                        String.format(Locale.ROOT, "the ring formed in %.2f s; the limit is %.1f s", seconds, most),
                        seconds <= most,
                        slowMachineHint()));
    }

    private static String slowMachineHint() {
        return String.format(
                Locale.ROOT,
                "a slow or busy machine needs longer (this one: load %.1f, %d processors)",
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                Runtime.getRuntime().availableProcessors());
    }

    /**
     * Waits until all members are active. On a busy machine, a member may be blocked for a moment, and injecting a
     * fault then could cost the group its majority.
     */
    private void awaitWholeGroup() throws InterruptedException {
        run.await("all members active", TIMEOUT_SECONDS, () -> up().size() == options.members());
    }

    private void killOldest() throws IOException, InterruptedException {
        awaitWholeGroup();
        List<ObservedMember> survivors = new ArrayList<>(up());
        ObservedMember oldest = up().stream()
                .filter(member -> member.view()
                        .oldest()
                        .filter(member.view().self()::equals)
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new DemoFailure("there is no oldest member"));
        String identity = oldest.view().self();
        long at = wallMicros();
        screen.printEvent("kill -9 " + oldest.container().pid() + ": " + oldest.name() + ", the oldest member");
        // Send a burst, so that lines are in flight during the kill. Only the log can then show whether they were
        // ordered.
        run.feeder().burst(run.members());
        LockSupport.parkNanos(HALFWAY_NANOS);
        oldest.recordFault(ObservedMember.Fault.KILLED);
        oldest.container().kill();
        survivors.remove(oldest);
        run.await(
                "a view without " + oldest.name(),
                TIMEOUT_SECONDS,
                () -> survivors.stream().noneMatch(member -> member.view().has(identity)));
        screen.printEvent(
                "the survivors agreed on view " + survivors.get(0).view().number() + " without " + oldest.name());
        resolveLinesOf(oldest);
        run.runFor(AFTER_MICROS / 1e6);
        gaps("after kill -9 of the oldest", survivors, at, wallMicros());
    }

    private void resolveLinesOf(ObservedMember dead) throws InterruptedException {
        run.markInDoubt(dead);
        int doubtful = run.inDoubt();
        int missingBefore = run.missing();
        run.await("the outcome of the lines submitted by " + dead.name(), TIMEOUT_SECONDS, () -> run.inDoubt() == 0);
        int missing = run.missing() - missingBefore;
        screen.printEvent(String.format(
                Locale.ROOT,
                "%s had not confirmed %s: %,d are in the log, %,d will be resubmitted",
                dead.name(),
                InputText.count(doubtful),
                doubtful - missing,
                missing));
    }

    private void join() throws IOException, InterruptedException {
        long began = System.nanoTime();
        ObservedMember joiner = run.startMember(options, name(options.members()));
        screen.printEvent(
                "started " + joiner.name() + ", pid " + joiner.container().pid());
        run.await(joiner.name() + " in the group", TIMEOUT_SECONDS, joiner::isUp);
        screen.printEvent(String.format(
                Locale.ROOT,
                "%s joined and received the state, %.2f s after its start",
                joiner.name(),
                (System.nanoTime() - began) / 1e9));
    }

    private void pause() throws IOException, InterruptedException {
        awaitWholeGroup();
        List<ObservedMember> up = up();
        ObservedMember paused = up.get(1);
        String identity = paused.view().self();
        List<ObservedMember> others =
                up.stream().filter(member -> member != paused).toList();
        long at = wallMicros();
        screen.printEvent(
                "kill -STOP " + paused.container().pid() + ": " + paused.name() + " is silent now, but not dead");
        paused.recordFault(ObservedMember.Fault.PAUSED);
        paused.container().signal("STOP");
        run.await(
                "a view without " + paused.name(),
                TIMEOUT_SECONDS,
                () -> others.stream().noneMatch(member -> member.view().has(identity)));
        screen.printEvent(String.format(
                Locale.ROOT,
                "after %.2f s of silence the others continued without %s",
                (wallMicros() - at) / 1e6,
                paused.name()));
        run.runFor(AFTER_MICROS / 1e6);
        gaps("while " + paused.name() + " was silent", others, at, wallMicros());
        screen.printEvent("kill -CONT " + paused.container().pid() + ": " + paused.name() + " is back");
        paused.container().signal("CONT");
        paused.resume();
        run.await(
                paused.name() + " back in the group",
                TIMEOUT_SECONDS,
                () -> paused.isUp() && !paused.view().self().equals(identity));
        screen.printEvent(paused.name() + " rejoined as " + paused.view().self());
    }

    private void gaps(String when, List<ObservedMember> members, long fromMicros, long toMicros)
            throws InterruptedException {
        for (ObservedMember member : members) {
            member.answers().clear();
            member.send("gap x " + fromMicros + " " + toMicros);
        }
        run.await(
                "the delivery gaps",
                TIMEOUT_SECONDS,
                () -> members.stream().noneMatch(member -> member.answers().isEmpty()));
        for (ObservedMember member : members) {
            long micros = Long.parseLong(member.answers().get(0).split(" ")[2]);
            result.gap(when, member.name(), micros);
            screen.printEvent(
                    "longest delivery gap " + when + ", at " + member.name() + ": " + DemoResult.millis(micros));
        }
    }

    private void compare() throws InterruptedException {
        List<ObservedMember> all = up();
        result.check(all.size() + " members are in the group at the end", all.size() == options.members());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos((long) TIMEOUT_SECONDS);
        do {
            all.forEach(member -> member.answers().clear());
            all.forEach(member -> member.send("report"));
            run.await(
                    "the last reports",
                    TIMEOUT_SECONDS,
                    () -> all.stream().noneMatch(member -> member.answers().isEmpty()));
        } while (!result.sameHeads(all) && System.nanoTime() < deadline);
        result.compare(all, text);
    }

    private void feedUntil(double part, double ceiling) throws InterruptedException {
        run.feeder().feedUpTo(ceiling);
        screen.printEvent("submitting " + text.name() + ", "
                + InputText.count(text.lines().size()) + ", one state change per line, from all members");
        run.await("the first lines", TIMEOUT_SECONDS, () -> part() >= part);
    }

    private double lastSeconds() {
        return TIMEOUT_SECONDS + 4 * text.lines().size() / rate(options, text);
    }

    private double part() {
        return (double) run.feeder().done() / text.lines().size();
    }

    private List<ObservedMember> up() {
        return run.members().stream().filter(ObservedMember::isUp).toList();
    }

    private String pids() {
        Collection<ObservedMember> members = run.members();
        return String.join(
                ", ",
                members.stream()
                        .map(member ->
                                member.name() + " (pid " + member.container().pid() + ")")
                        .toList());
    }

    /** Lines per second: the configured rate, or one at which the text lasts for the whole demo. */
    static double rate(Options options, InputText text) {
        return options.rate().orElse(Math.min(2000.0, Math.max(1.0, text.lines().size() / 12.0)));
    }

    private static String name(int number) {
        return String.valueOf((char) ('a' + number));
    }

    private static long wallMicros() {
        return System.currentTimeMillis() * 1000;
    }
}
