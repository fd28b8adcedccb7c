package org.consort.host.admission.discovery;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.Peers;

/**
 * Periodically dials the seeds and the recently lost members, so that this member finds the other side of a network
 * partition when the partition heals. Runs on the group's thread.
 */
public final class PartitionProbe implements MembershipListener {

    private static final long PROBE_FACTOR = 10;
    private static final long LOST_FACTOR = 300;

    private final MemberContext context;
    private final Peers peers;
    private final NetworkPaths paths;
    private final GroupSearch search;
    private final long suspicionNanos;
    private final Map<String, Long> lost = new HashMap<>();
    private long nextProbeNanos;

    public PartitionProbe(MemberContext context, Peers peers, NetworkPaths paths, GroupSearch search) {
        this.context = context;
        this.peers = peers;
        this.paths = paths;
        this.search = search;
        this.suspicionNanos = context.settings().timing().suspicionNanos();
        this.nextProbeNanos = context.now() + suspicionNanos;
    }

    /**
     * Records the addresses of the members that the new view has lost, so that they are probed for a while. They may
     * only seem to be dead, because something in the network has refused connections to them.
     */
    @Override
    public void viewInstalled(View view, View before, List<String> names) {
        long nowNanos = context.now();
        for (String name : names) {
            before.member(name).stream()
                    .flatMap(member -> TransportAddress.of(member).stream())
                    .forEach(address -> lost.put(address.toString(), nowNanos + LOST_FACTOR * suspicionNanos));
        }
        if (!names.isEmpty()) {
            nextProbeNanos = Math.min(nextProbeNanos, nowNanos + suspicionNanos);
        }
    }

    public void tick(long nowNanos, boolean isBlocked) {
        search.probeFirstSeed(nowNanos);
        if (nowNanos < nextProbeNanos || context.hasEnded()) {
            return;
        }

        lost.values().removeIf(until -> until <= nowNanos);
        nextProbeNanos = nowNanos + (lost.isEmpty() ? PROBE_FACTOR : 1) * suspicionNanos;
        Set<String> addresses = new LinkedHashSet<>(search.discovery().addresses());
        addresses.addAll(lost.keySet());
        if (isBlocked) {
            // Probes all known addresses, because the member that the blocked group needs may not be among the seeds.
            addresses.addAll(search.allAddresses());
        }
        for (String seed : addresses) {
            TransportAddress address = paths.address(seed);
            if (peers.all().stream()
                    .noneMatch(p ->
                            p.isOutboundUp() && p.path().address(p.address()).equals(address))) {
                paths.greet(address);
            }
        }
    }

    /** Handles a node that has answered a probe. If the node is unknown, keeps a link to it for a while. */
    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        search.probed(path, address, id);
        if (id.equals(context.self()) || peers.find(id) != null) {
            return;
        }
        peers.keepUntil(id, path, address, nowNanos + 2 * suspicionNanos);
    }
}
