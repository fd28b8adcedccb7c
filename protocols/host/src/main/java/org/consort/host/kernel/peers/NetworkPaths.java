package org.consort.host.kernel.peers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import org.consort.View;
import org.consort.host.base.network.CrossThreadHandler;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the network paths on which a member has a channel. There are three kinds: the main path, which the group runs
 * on; the path that a stack change leads to or came from, until all members have moved; and paths on which other nodes,
 * especially former members, may search for the group. The member runs on the thread of the main path, and uses the
 * channels of the other paths across threads. Runs on the group's thread.
 *
 * <p>A migration from one path to another has these steps. The new channel opens, and its links come up alongside those
 * of the old channel. At the commit, the new path becomes the main path. When all members have entered the new epoch,
 * the links with them on the old path are closed. When the old channel has released its last slab, the member moves to
 * the new channel's thread. The old channel stays open, because joiners may know no other address, and a node that
 * finds no listener there could bootstrap the group a second time.
 */
public final class NetworkPaths {

    private static final Logger LOG = PlainTextLogger.of(NetworkPaths.class);

    /** The callbacks to the local member that uses these network paths. */
    public interface Owner {
        /** Creates the handler for an additional channel with the given address. */
        ChannelHandler handler(TransportAddress own);

        /** Ends a duty cycle. Called when no channel ends the cycle itself. */
        void endCycle();

        /** Called when the member has moved to another thread, on which its timer has to be set again. */
        void threadChanged();
    }

    private final MemberContext context;
    private final Peers peers;
    private final Owner owner;
    private final Map<String, NetworkPath> open = new LinkedHashMap<>();
    private final List<NetworkPath> left = new ArrayList<>();
    private final TreeSet<String> opening = new TreeSet<>();
    private final Map<String, Transport> transports = new HashMap<>();
    private NetworkPath main;
    /** The path over the channel on whose thread the member runs. */
    private NetworkPath threadPath;

    private boolean isLeavingThread;
    private String migrationTarget = "";
    private long nextCheckNanos = Long.MIN_VALUE;

    public NetworkPaths(MemberContext context, Peers peers, Owner owner, NetworkPath main) {
        this.context = context;
        this.peers = peers;
        this.owner = owner;
        this.main = main;
        this.threadPath = main;
        open.put(main.transport, main);
        transports.putAll(context.modules().openTransports());
    }

    /** Returns the main network path, which carries the group's traffic. */
    public NetworkPath main() {
        return main;
    }

    /** Returns the open path over the given transport, if there is one. */
    public Optional<NetworkPath> at(String transport) {
        return Optional.ofNullable(open.get(transport));
    }

    /** Returns this node's addresses on all open paths. */
    public List<String> own() {
        return open.values().stream()
                .map(path -> path.address(path.address).seenFrom(main.transport))
                .toList();
    }

    /** Parses an address. Without the name of a transport, it is an address on the configured transport. */
    public TransportAddress address(String written) {
        return TransportAddress.parse(
                written, context.group().requestedSettings().transport());
    }

    /** Dials an address, and returns false if no path over its transport is open. The answer arrives on that path. */
    public boolean greet(TransportAddress address) {
        Optional<NetworkPath> path = at(address.transport());
        path.ifPresent(p -> p.channel.greet(address.address()));
        return path.isPresent();
    }

    // ---- opening

    /**
     * Starts opening a path over a transport, unless one is already open. Returns false if the transport can't open a
     * channel now.
     */
    public boolean open(String name, Transport transport) {
        if (open.containsKey(name) || !opening.add(name)) {
            return true;
        }
        ChannelRequest request = context.group().channelRequest(context.self());
        try {
            transports.put(name, transport);
            ChannelHandler handler = owner.handler(new TransportAddress(name, transport.address()));
            transport.open(request, new CrossThreadHandler(handler, context.executor()));
            return true;
        } catch (RuntimeException e) {
            opening.remove(name);
            LOG.debug("group={} transport={} can't open a channel", context.name(), name, e);
            return false;
        }
    }

    /** Registers a path whose channel has opened. */
    public void opened(NetworkPath path) {
        opening.remove(path.transport);
        open.put(path.transport, path);
        peers.reroute(path);
    }

    /**
     * Opens a path on every transport where other nodes may search for the group, so that this node answers there.
     * Called at every tick.
     */
    public void tick(long nowNanos) {
        if (nowNanos >= nextCheckNanos) {
            nextCheckNanos = nowNanos + context.settings().timing().suspicionNanos();
            Map<String, Transport> present = context.modules().openTransports();
            List.copyOf(open.values()).stream()
                    .filter(path -> present.get(path.transport) != transports.get(path.transport))
                    .forEach(this::drop);
            present.forEach(this::open);
        }
    }

    // ---- the migration

    /**
     * Makes the given path the main path. The previous path stays connected for the members that have not moved yet.
     */
    public void switchTo(NetworkPath to, View view) {
        LOG.info(
                "group={} transport={} previous={} address={}",
                context.name(),
                to.transport,
                main.transport,
                to.address);
        left.remove(to);
        left.add(main);
        main = to;
        nextCheckNanos = Long.MIN_VALUE;
        peers.migrate(to, view);
    }

    /** Returns true if this member has left paths that other members may still be using. */
    public boolean isLeaving() {
        return !left.isEmpty();
    }

    /** Returns true if all channels are closed. */
    public boolean isClosed() {
        return open.values().stream().allMatch(NetworkPath::isClosed);
    }

    /**
     * Completes a migration once all members have moved. Closes the links with them on the previous paths, and moves
     * this member to the thread of the main path.
     */
    public void leave() {
        for (NetworkPath path : left) {
            LOG.info("group={} transport={} left", context.name(), path.transport);
            unlink(path);
        }
        left.clear();
        if (threadPath != main && !isLeavingThread) {
            isLeavingThread = true;
            context.executor().endTurnsWith(owner::endCycle);
            threadPath.channel.leaveThread(context.executor()).thenRun(this::onThreadReleased);
        }
    }

    /**
     * Moves the member to the main path's thread, once the old channel has released its slabs. It is called on the
     * member's thread, and never nested in other work of the member.
     */
    private void onThreadReleased() {
        context.guarded("the move to another thread", () -> {
            if (!context.hasEnded() && context.executor().isOn(main.channel.thread())) {
                // The group has meanwhile moved back to the path on whose thread the member still runs.
                context.executor().drainThenRun(this::arrived);
            } else if (!context.hasEnded()) {
                move();
            }
        });
    }

    private void move() {
        try {
            context.executor().moveTo(main.channel.thread(), () -> context.guarded("the arrival", this::arrived));
        } catch (RejectedExecutionException e) {
            context.finish(End.MUST_REJOIN, "transport '" + main.transport + "' was closed when this node moved to it");
        }
    }

    /**
     * Finishes the move on the new thread. The queued tasks have run by now, so the group may have changed its path
     * again; in that case this member moves again later.
     */
    private void arrived() {
        isLeavingThread = false;
        open.values().stream()
                .filter(path -> context.executor().isOn(path.channel.thread()))
                .findFirst()
                .ifPresent(path -> {
                    threadPath = path;
                    path.channel.enterThread();
                });
        LOG.info("group={} transport={} thread=here", context.name(), threadPath.transport);
        owner.threadChanged();
        owner.endCycle();
    }

    /**
     * Records that a change to the given transport is proposed. Its links are then kept, even if the group has only
     * just left that transport.
     */
    public void setMigrationTarget(String transport) {
        migrationTarget = transport;
    }

    /** Records that no transport change is proposed any more, and closes the links that were only opened for it. */
    public void clearMigrationTarget() {
        Optional<NetworkPath> path = at(migrationTarget);
        migrationTarget = "";
        path.filter(p -> p != main && !left.contains(p)).ifPresent(this::unlink);
    }

    private void unlink(NetworkPath path) {
        if (!path.transport.equals(migrationTarget)) {
            // This includes the links to members that are gone, which nothing else would close.
            path.wanted().stream()
                    .filter(id -> !isNonMemberOn(peers.find(id), path))
                    .forEach(path::disconnect);
        }
    }

    private static boolean isNonMemberOn(@Nullable Peer peer, NetworkPath path) {
        return peer != null && !peer.isMember() && peer.path() == path;
    }

    /** Closes a path that is no longer needed, unless it is the main path or the member runs on its thread. */
    public void drop(NetworkPath path) {
        if (path != main && path != threadPath && open.remove(path.transport, path)) {
            path.close();
        }
    }

    /** Closes all paths. Called when the member ends. */
    public void close() {
        open.values().forEach(NetworkPath::close);
    }
}
