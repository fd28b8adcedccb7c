package org.consort.testkit.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/** All links of a run, and which paths between nodes are cut. */
final class SimNetwork {

    private record Path(String from, String to) {}

    private record Ends(String over, MemberId from, MemberId to) {}

    private final VirtualClock clock;
    private final SeededRandom random;
    private NetworkConditions conditions;
    private final SlabLedger slabs;
    private final Map<Ends, SimLink> links = new LinkedHashMap<>();
    private final Map<Ends, SimLink> accepted = new HashMap<>();
    private final Map<Path, Integer> cuts = new LinkedHashMap<>();
    private final Set<String> firewalled = new HashSet<>();
    /** The failure of each blocked connection attempt, keyed by the connecting node and the target address. */
    private final Map<Path, ConnectFailure> blocked = new HashMap<>();

    private final Set<String> filtered = new HashSet<>();
    private final Map<String, SimUplink> uplinks = new HashMap<>();
    private final Map<String, Long> bandwidths = new HashMap<>();
    private final Set<FrameInFlight> frames = java.util.Collections.newSetFromMap(new java.util.IdentityHashMap<>());
    private SimSite.Wiretap wiretap = (from, to, frame) -> {};
    private BiPredicate<MemberId, Frame> isDropped = (from, frame) -> false;
    private boolean drainsClosedLinks;

    SimNetwork(VirtualClock clock, SeededRandom random, NetworkConditions conditions, SlabLedger slabs) {
        this.clock = clock;
        this.random = random;
        this.conditions = conditions;
        this.slabs = slabs;
    }

    VirtualClock clock() {
        return clock;
    }

    NetworkConditions conditions() {
        return conditions;
    }

    void setConditions(NetworkConditions next) {
        conditions = next;
    }

    long probeNanos() {
        return 20 * VirtualClock.MILLI;
    }

    /** Creates a link from one process to another, unless it exists. The link reconnects whenever it breaks. */
    void connect(SimEndpoint from, SimEndpoint to) {
        Ends ends = new Ends(from.over(), from.id(), to.id());
        if (!links.containsKey(ends)) {
            SimLink link = new SimLink(this, from, to, random.split());
            links.put(ends, link);
            link.dial();
        }
    }

    Optional<SimLink> link(SimEndpoint from, MemberId to) {
        return Optional.ofNullable(links.get(new Ends(from.over(), from.id(), to)));
    }

    /** Returns the link from another member to this process, if there is one. */
    Optional<SimLink> linkFrom(SimEndpoint to, MemberId from) {
        return Optional.ofNullable(links.get(new Ends(to.over(), from, to.id())));
    }

    Offer offer(SimEndpoint from, MemberId to, Frame frame) {
        SimLink link = links.get(new Ends(from.over(), from.id(), to));
        if (isDropped.test(from.id(), frame)) {
            return Offer.ACCEPTED;
        }
        Offer offer = link == null ? Offer.UNREACHABLE : link.offer(frame);
        if (offer == Offer.ACCEPTED) {
            wiretap.sent(from.id(), to, frame);
        }
        return offer;
    }

    void dropFrames(BiPredicate<MemberId, Frame> which) {
        isDropped = which;
    }

    void drainClosedLinks() {
        drainsClosedLinks = true;
    }

    boolean drainsClosedLinks() {
        return drainsClosedLinks;
    }

    SimSite.Wiretap wiretap() {
        return wiretap;
    }

    void setWiretap(SimSite.Wiretap listener) {
        wiretap = listener;
    }

    /**
     * Records that the receiver has accepted a link. Returns the link that was previously accepted between the two
     * processes, which may be the same link.
     */
    Optional<SimLink> incoming(SimLink link, SimEndpoint from, MemberId to) {
        return Optional.ofNullable(accepted.put(new Ends(from.over(), from.id(), to), link));
    }

    boolean isUp(MemberId from, MemberId to) {
        SimLink link = links.get(new Ends("", from, to));
        return link != null && link.isUp();
    }

    /** Visits the peers to which a process has a link that is up. */
    void forEachUp(MemberId from, Consumer<MemberId> visitor) {
        links.entrySet().stream()
                .filter(e -> e.getKey().from().equals(from) && e.getValue().isUp())
                .map(e -> e.getKey().to())
                .toList()
                .forEach(visitor);
    }

    /** Closes the link from the given endpoint to the given member. */
    void disconnect(SimEndpoint from, MemberId to) {
        disconnect(new Ends(from.over(), from.id(), to));
    }

    private void disconnect(Ends ends) {
        SimLink link = links.remove(ends);
        if (link != null) {
            link.end();
        }
    }

    /** Ends all links of a process over one transport. */
    void remove(SimEndpoint gone) {
        List<Ends> its = links.keySet().stream()
                .filter(e -> e.over().equals(gone.over()))
                .filter(e -> e.from().equals(gone.id()) || e.to().equals(gone.id()))
                .toList();
        its.forEach(this::disconnect);
    }

    boolean isCut(MemberId from, MemberId to) {
        return !cuts.isEmpty() && cuts.containsKey(new Path(from.name(), to.name()));
    }

    /**
     * Cuts the network path from one node to another. Cuts are counted, so the path works again only after an equal
     * number of {@code heal} calls.
     */
    void cut(String from, String to) {
        cuts.merge(new Path(from, to), 1, Integer::sum);
        forPath(from, to).forEach(SimLink::cut);
    }

    /** Returns the mutable set of nodes whose cut paths refuse connections instead of dropping them silently. */
    Set<String> firewalled() {
        return firewalled;
    }

    /** Makes a node's attempts to connect to an address fail with the given failure from now on. */
    void block(String node, String address, ConnectFailure how) {
        blocked.put(new Path(node, address), how);
    }

    Optional<ConnectFailure> blocked(String node, String address) {
        return blocked.isEmpty() ? Optional.empty() : Optional.ofNullable(blocked.get(new Path(node, address)));
    }

    /** Returns the mutable set of nodes to which no new link can be established. */
    Set<String> filtered() {
        return filtered;
    }

    /** Limits the bandwidth of each link to a node. {@link Long#MAX_VALUE} removes the limit. */
    void throttle(String node, long bytesPerSecond) {
        bandwidths.put(node, bytesPerSecond);
    }

    /** Limits the total bandwidth of all outgoing links of a node. */
    void limitUplink(String node, long bytesPerSecond) {
        uplinks.put(node, new SimUplink(clock(), bytesPerSecond));
    }

    Optional<SimUplink> uplink(String node) {
        return uplinks.isEmpty() ? Optional.empty() : Optional.ofNullable(uplinks.get(node));
    }

    /** Returns how long it takes to transmit a frame of this size on a link to this node. */
    long transmissionNanos(String node, int bytes) {
        return bytes * 1_000L * VirtualClock.MILLI / bandwidths.getOrDefault(node, Long.MAX_VALUE);
    }

    /** Undoes one cut of the path from one node to another. The path is restored when all of its cuts are undone. */
    void heal(String from, String to) {
        cuts.computeIfPresent(new Path(from, to), (path, count) -> count == 1 ? null : count - 1);
        if (!cuts.containsKey(new Path(from, to))) {
            forPath(from, to).forEach(SimLink::healed);
        }
    }

    /** Undoes all cuts and restores the capacity of all links. */
    void healAll() {
        filtered.clear();
        conditions = conditions.withoutSpikes();
        bandwidths.clear();
        healPaths();
        List.copyOf(links.values()).forEach(link -> link.capacity(1 << 20));
    }

    /** Restores all network paths that were cut, and unblocks all blocked addresses. */
    void healPaths() {
        blocked.clear();
        for (Path path : new HashSet<>(cuts.keySet())) {
            cuts.remove(path);
            forPath(path.from(), path.to()).forEach(SimLink::healed);
        }
    }

    List<SimLink> forPath(String from, String to) {
        return links.entrySet().stream()
                .filter(e -> e.getKey().from().name().equals(from)
                        && e.getKey().to().name().equals(to))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Allocates the memory for a frame in flight. */
    FrameInFlight wrap(int offset, int length) {
        FrameInFlight frame = new FrameInFlight(slabs.make(offset + length), offset, length);
        frames.add(frame);
        return frame;
    }

    /** Releases a frame that the network or the receiver has finished with. */
    void done(FrameInFlight frame) {
        if (frames.remove(frame)) {
            frame.slab().release();
        }
    }

    /** Releases every frame that is still in flight or waits to be read. */
    void drain() {
        Set.copyOf(frames).forEach(this::done);
    }
}
