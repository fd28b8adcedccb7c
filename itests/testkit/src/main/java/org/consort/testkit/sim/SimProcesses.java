package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.check.Event;

/**
 * Manages the nodes of a {@link ProtocolSim}. It tracks which nodes are alive and which are rejoining, and whether all
 * nodes are quiescent.
 */
final class SimProcesses {

    private final ProtocolSim sim;
    private final Map<String, MinimalHost> hosts = new LinkedHashMap<>();
    private final Map<String, Long> incarnations = new HashMap<>();
    private final Map<MemberId, MinimalHost> ended = new HashMap<>();
    private final Set<MemberId> evident = new HashSet<>();
    private final Set<MemberId> known = new HashSet<>();
    private final Set<String> leaving = new HashSet<>();
    private final Set<String> returning = new HashSet<>();
    private boolean haveFaultsEnded;

    SimProcesses(ProtocolSim sim) {
        this.sim = sim;
    }

    void bootstrap() {
        List<MinimalHost> bootstrapNodes = new ArrayList<>();
        for (int i = 0; i < sim.schedule().members(); i++) {
            bootstrapNodes.add(start(RandomSchedules.name(i)));
        }
        View first = ProtocolSim.firstView(
                sim.schedule(), bootstrapNodes.stream().map(MinimalHost::id).toList());
        Map<Integer, MemberId> ordinals = new HashMap<>();
        first.members().forEach(m -> ordinals.put(m.ordinal(), m.id()));
        bootstrapNodes.forEach(
                host -> host.simThread().post(() -> host.begin(new MinimalHost.Adopted(first, 1, 1, ordinals))));
    }

    Optional<MinimalHost> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }

    List<MinimalHost> hosts() {
        return List.copyOf(hosts.values());
    }

    /** Starts a node and lets it join the group, unless the node is already running. */
    void join(String name) {
        if (!hosts.containsKey(name) && !hosts.isEmpty()) {
            leaving.remove(name);
            new SimJoiner(sim, start(name));
        }
    }

    void crash(MinimalHost host, boolean visible) {
        if (gone(host, Event.How.CRASHED) && (visible || haveFaultsEnded)) {
            evident.add(host.id());
        }
    }

    /** Ends a process that is no longer in the group. Its node rejoins later, unless it was asked to leave. */
    void excluded(MinimalHost host) {
        String name = host.id().name();
        boolean left = leaving.contains(name);
        if (gone(host, left ? Event.How.LEFT : Event.How.EXCLUDED) && !left) {
            returning.add(name);
            sim.clock().after(sim.random().between(30, 300) * VirtualClock.MILLI, () -> {
                returning.remove(name);
                join(name);
            });
        }
    }

    void leave(MinimalHost host) {
        if (host.isMember() && hosts.size() - leaving.size() > 1) {
            leaving.add(host.id().name());
            host.submitter.stopSubmitting();
            sim.history().add(new Event.Leaving(host.id()));
            host.call("leave", () -> host.machine().leave(host.now()));
        }
    }

    /** Returns the host of the given incarnation, if that incarnation has ended. */
    Optional<MinimalHost> dead(MemberId id) {
        return Optional.ofNullable(ended.get(id));
    }

    boolean hasCrashEvidence(MemberId peer) {
        MinimalHost now = hosts.get(peer.name());
        boolean replaced = now != null && now.id().succeeds(peer);
        boolean runs = now != null && now.id().equals(peer);
        return replaced || !runs && (evident.contains(peer) || haveFaultsEnded && known.contains(peer));
    }

    /** Ends the fault phase. From now on, there is crash evidence for every dead process. */
    void endFaults() {
        haveFaultsEnded = true;
    }

    boolean haveFaultsEnded() {
        return haveFaultsEnded;
    }

    boolean isQuiescent() {
        return returning.isEmpty()
                && (hosts().stream().allMatch(host -> whyNotQuiescent(host).isEmpty()) || isBlocked());
    }

    void report() {
        for (MinimalHost host : hosts()) {
            Optional<String> trouble = isBlocked() ? Optional.empty() : whyNotQuiescent(host);
            Event.Status calmly = isBlocked() ? Event.Status.BLOCKED : Event.Status.SETTLED;
            Event.Status rest = trouble.isPresent() ? Event.Status.UNSETTLED : calmly;
            sim.history().add(new Event.FinalState(host.id(), rest, trouble.orElse("at rest")));
        }
    }

    void endAll() {
        for (MinimalHost host : hosts()) {
            host.stop();
        }
    }

    private MinimalHost start(String name) {
        MemberId id = new MemberId(name, incarnations.merge(name, 1L, Long::sum));
        MinimalHost host = new MinimalHost(sim, id);
        known.add(id);
        for (MinimalHost other : hosts()) {
            sim.network().connect(host, other);
            sim.network().connect(other, host);
        }
        hosts.put(name, host);
        return host;
    }

    private boolean gone(MinimalHost host, Event.How how) {
        if (host.ended().isPresent()) {
            return false;
        }
        hosts.remove(host.id().name());
        host.end(how);
        ended.put(host.id(), host);
        return true;
    }

    private Optional<String> whyNotQuiescent(MinimalHost host) {
        Set<MemberId> alive = new HashSet<>();
        hosts().forEach(h -> alive.add(h.id()));
        boolean inView = host.isMember()
                && alive.size() == host.view().orElseThrow().size()
                && alive.stream().allMatch(host.view().orElseThrow()::contains);
        boolean sameLog = hosts().stream().allMatch(h -> h.nextIndex() == host.nextIndex());
        boolean served = host.submitter.undelivered() == 0
                && host.reader.open() == 0
                && host.whyStalled().isEmpty();
        boolean rested =
                inView && sameLog && served && !leaving.contains(host.id().name());
        return rested ? Optional.empty() : Optional.of(host.describe());
    }

    private boolean isBlocked() {
        List<SurvivalPolicy.Left> left = sim.members().stream().map(this::left).toList();
        return left.isEmpty() || sim.survival().mayStall(left);
    }

    private SurvivalPolicy.Left left(MinimalHost member) {
        View view = member.view().orElseThrow();
        Set<MemberId> diedInContact = new HashSet<>();
        view.members().stream()
                .map(Member::id)
                .filter(this::allWereInContactWith)
                .forEach(diedInContact::add);
        return new SurvivalPolicy.Left(
                member.id(), view, diedInContact, member.machine().statistics());
    }

    /** Returns true if every remaining member knows that the dead member took part in no decision that excluded it. */
    private boolean allWereInContactWith(MemberId dead) {
        return sim.members().stream()
                .filter(left -> left.view().orElseThrow().contains(dead))
                .allMatch(left -> left.detector().hasDiedInContact(dead));
    }
}
