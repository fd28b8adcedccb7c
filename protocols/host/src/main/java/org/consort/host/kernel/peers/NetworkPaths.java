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
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network paths that a member is on: the one that the group runs on; the one that a stack change leads to, or came
 * from, until all members have moved; and those on which others may look for the group, especially its former members.
 * The member runs on the thread of the first. The channels of the others are used across threads. Group's thread.
 *
 * <p>A migration from one path to another has these steps. The new channel opens and is linked beside the old one. At
 * the commit it becomes the main one. When all members have entered the new epoch, the links with them are closed on
 * the old path. When the old channel has released its last slab, the member moves to the new channel's thread. The old
 * channel stays open: joiners may know no other address, and a node that finds nobody there could bootstrap the group a
 * second time.
 */
public final class NetworkPaths {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkPaths.class);

    /** The member that runs on these paths. */
    public interface Owner {
        /** Creates the handler of a further channel, which has this address. */
        ChannelHandler handler(TransportAddress own);

        /** Ends a duty cycle, where no channel does so. */
        void endCycle();

        /** The member runs on another thread from now on, and its timer has to be set there. */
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

    /** The path that the group runs on. */
    public NetworkPath main() {
        return main;
    }

    /** The open path over this transport. */
    public Optional<NetworkPath> at(String transport) {
        return Optional.ofNullable(open.get(transport));
    }

    /** The addresses of this node. */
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

    /** Dials an address. The answer arrives on the path over that transport. */
    public boolean greet(TransportAddress address) {
        Optional<NetworkPath> path = at(address.transport());
        path.ifPresent(p -> p.channel.greet(address.address()));
        return path.isPresent();
    }

    // ---- opening

    /** Opens a path over a transport. Returns false if the transport opens no channel now. */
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

    /** A path is open. */
    public void opened(NetworkPath path) {
        opening.remove(path.transport);
        open.put(path.transport, path);
        peers.reroute(path);
    }

    /** Called at every tick. Opens a path wherever others may look for the group, so that this node answers there. */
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

    /** From now on the group runs on this path. The one before stays as it is for members that have yet to move. */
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

    /** True if this member has left paths that others may still be on. */
    public boolean isLeaving() {
        return !left.isEmpty();
    }

    /**
     * All members have moved: closes the links with them on the paths that were left, and moves this member to the
     * thread of the group's path.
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

    /** Called on the member's thread, and not from within anything that the member does. */
    private void onThreadReleased() {
        context.guarded("the move to another thread", () -> {
            if (!context.hasEnded() && context.executor().isOn(main.channel.thread())) {
                // The group is back on this path by now.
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

    /** The tasks that waited are done, so the group may have moved again meanwhile. Then this member follows later. */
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

    /** A change to this transport is proposed. Links over it are needed, even if the group has only just left it. */
    public void setMigrationTarget(String transport) {
        migrationTarget = transport;
    }

    /** No change is proposed any more. */
    public void clearMigrationTarget() {
        Optional<NetworkPath> path = at(migrationTarget);
        migrationTarget = "";
        path.filter(p -> p != main && !left.contains(p)).ifPresent(this::unlink);
    }

    private void unlink(NetworkPath path) {
        if (!path.transport.equals(migrationTarget)) {
            // Also the links to members that are gone: nothing else would close those.
            path.wanted().stream()
                    .filter(id -> !isNonMemberOn(peers.find(id), path))
                    .forEach(path::disconnect);
        }
    }

    private static boolean isNonMemberOn(@Nullable Peer peer, NetworkPath path) {
        return peer != null && !peer.isMember() && peer.path() == path;
    }

    /** This path is not needed after all. */
    public void drop(NetworkPath path) {
        if (path != main && path != threadPath && open.remove(path.transport, path)) {
            path.close();
        }
    }

    /** The member ends. */
    public void close() {
        open.values().forEach(NetworkPath::close);
    }
}
