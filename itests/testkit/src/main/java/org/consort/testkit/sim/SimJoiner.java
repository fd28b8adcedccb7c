package org.consort.testkit.sim;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.View;

/**
 * Joins one process to the group. It repeatedly asks a reachable member to admit the process, until a view contains the
 * process.
 */
final class SimJoiner {

    /** How long a sponsor waits for a joiner that has lost the link to a member. */
    private static final long SILENCE_LIMIT_NANOS = 1_000 * VirtualClock.MILLI;

    private final ProtocolSim sim;
    private final MinimalHost host;
    private final SeededRandom random;
    private Optional<MinimalHost> sponsor = Optional.empty();
    private long askedNanos;

    SimJoiner(ProtocolSim sim, MinimalHost host) {
        this.sim = sim;
        this.host = host;
        this.random = sim.random().split();
        scheduleRetry();
    }

    private void scheduleRetry() {
        host.simThread().postAfter(random.between(20, 120) * VirtualClock.MILLI, this::attempt);
    }

    private void attempt() {
        if (host.view().isPresent() || host.ended().isPresent()) {
            return;
        }
        List<MinimalHost> reachable = sim.members().stream()
                .filter(m -> sim.canReceiveFrom(host.id(), m.id()) && sim.canReceiveFrom(m.id(), host.id()))
                .toList();
        for (MinimalHost member : reachable) {
            if (member.viewWith(host.id()).isPresent()) {
                MinimalHost.Adopted start = member.viewWith(host.id()).get();
                sim.trace(() -> host.id() + " begins with view " + start.view().number() + " from " + member.id());
                host.begin(start);
                return;
            }
        }
        boolean isLate = host.now() - askedNanos > SILENCE_LIMIT_NANOS;
        if (sponsor.filter(asked -> isLate || asked.ended().isPresent()).isPresent()) {
            giveUp();
            return;
        }
        if (!reachable.isEmpty()) {
            ask(random.pick(reachable));
        }
        scheduleRetry();
    }

    /**
     * Abandons the join, as a real node does when its sponsor has died or has given up on it. The members are notified,
     * because they may already have counted this process as a member.
     */
    private void giveUp() {
        sim.crash(host);
        for (MinimalHost member : sim.members()) {
            member.simThread()
                    .post(() -> member.call("neverEntered", () -> {
                        member.machine().crashed(host.id(), member.now());
                        member.machine().neverEntered(host.id(), member.now());
                    }));
        }
    }

    /**
     * Asks the member to admit this process. Like a real sponsor, it does so only if the joiner has links in both
     * directions with every member.
     */
    private void ask(MinimalHost member) {
        View view = member.view().orElseThrow();
        boolean linked = view.members().stream()
                .allMatch(m ->
                        sim.network().isUp(host.id(), m.id()) && sim.network().isUp(m.id(), host.id()));
        if (linked) {
            Member joiner = new Member(0, host.id(), Map.of("sim", host.id().name()), Map.of());
            sponsor = Optional.of(member);
            askedNanos = host.now();
            member.simThread().post(() -> member.admit(joiner));
        }
    }
}
