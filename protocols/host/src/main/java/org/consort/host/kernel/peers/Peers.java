package org.consort.host.kernel.peers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.jspecify.annotations.Nullable;

/**
 * The set of nodes to which this member keeps an outgoing link: the members of the view, former members that may be
 * alive, and temporary contacts such as joiners. A link is closed when there is no longer a reason for it. Used on the
 * group's thread.
 */
public final class Peers {

    private static final int DEPARTED_LIMIT = 32;

    private final MemberId self;
    private final long graceNanos;
    private final SilenceDetector silence;
    private final Map<MemberId, Peer> all = new LinkedHashMap<>();
    private NetworkPath main;
    private @Nullable Peer lastFound;
    private boolean dirty;

    /** @param graceNanos how long the link to a member is kept after it has left the view */
    public Peers(NetworkPath main, MemberId self, long graceNanos, SilenceDetector silence) {
        this.main = main;
        this.self = self;
        this.graceNanos = graceNanos;
        this.silence = silence;
    }

    /**
     * Returns the peer with the given identity, or null if this member does not know it. It does not allocate, for use
     * on the hot path.
     */
    @Nullable
    public Peer find(MemberId id) {
        Peer last = lastFound;
        if (last != null && last.id.equals(id)) {
            return last;
        }
        Peer found = all.get(id);
        if (found != null) {
            lastFound = found;
        }
        return found;
    }

    public Collection<Peer> all() {
        return all.values();
    }

    /** Returns the other members of the view. */
    public List<Peer> members() {
        List<Peer> members = new ArrayList<>(all.size());
        for (Peer peer : all.values()) {
            if (peer.isMember()) {
                members.add(peer);
            }
        }
        return members;
    }

    /** Returns true if something has changed that may have to be reported to the protocol, and clears that flag. */
    public boolean takeDirty() {
        boolean was = dirty;
        dirty = false;
        return was;
    }

    public void markDirty() {
        dirty = true;
    }

    /** Returns the network path over which a node is reached, or the main path if the node is unknown. */
    public NetworkPath pathTo(MemberId id) {
        Peer peer = find(id);
        return peer == null ? main : peer.path();
    }

    /** Returns true if the node is known, and is reached over the given path. */
    public boolean isReachedOver(NetworkPath path, MemberId id) {
        Peer peer = find(id);
        return peer != null && peer.path() == path;
    }

    /** Keeps a link to a node over the given path until the given time. A member of the view keeps its current path. */
    public Peer keepUntil(MemberId id, NetworkPath path, String address, long untilNanos) {
        Peer known = find(id);
        Peer peer = known != null && known.isMember() && known.path() != path ? known : newPeer(id, path, address);
        peer.keepUntil(untilNanos);
        return peer;
    }

    /**
     * Updates the peers for a new view. Keeps links to its members, and to former members that were removed without
     * proof of their death.
     *
     * @return the names of the members that were in the previous view and did not leave voluntarily, as far as this
     *     member knows
     */
    public List<String> enter(View view, long nowNanos) {
        List<String> fell = new ArrayList<>();
        for (Peer peer : all.values()) {
            if (peer.isMember() && !view.contains(peer.id) && peer.leftView(nowNanos, graceNanos)) {
                fell.add(peer.id.name());
            }
        }
        for (Member member : view.members()) {
            if (!member.id().equals(self)) {
                Peer peer = newPeer(member.id(), main, member.addresses().getOrDefault(main.transport, ""));
                peer.enteredView();
                peer.sign = silence.watch(member.id(), nowNanos);
            }
        }
        forgetOldDeparted(view);
        expire(nowNanos);
        dirty = true;
        return fell;
    }

    /**
     * Keeps the links to all nodes outside the view after a forced change, because they may be alive on the timeline
     * that this member has left.
     */
    public void leaveBehind() {
        all.values().forEach(Peer::leftBehind);
    }

    private void forgetOldDeparted(View view) {
        List<Peer> departed = new ArrayList<>();
        for (Peer peer : all.values()) {
            if (hasLaterIncarnation(peer.id, view)) {
                peer.giveUp();
            } else if (peer.hasDeparted()) {
                departed.add(peer);
            }
        }
        for (int i = 0; i < departed.size() - DEPARTED_LIMIT; i++) {
            departed.get(i).giveUp();
        }
    }

    private static boolean hasLaterIncarnation(MemberId id, View view) {
        for (Member member : view.members()) {
            if (member.id().succeeds(id)) {
                return true;
            }
        }
        return false;
    }

    /** Records that the incoming link from a node has come up or broken. */
    public void inbound(MemberId id, NetworkPath path, boolean up) {
        path.incoming(id, up);
        Peer peer = find(id);
        if (peer != null && peer.path() == path) {
            peer.inboundChanged(up);
        }
    }

    /** Records that there is proof that a node's process has ended. */
    public void crashed(Peer peer) {
        peer.crashed();
        markDirty();
    }

    /** Closes links that are no longer needed. */
    public void expire(long nowNanos) {
        all.values().removeIf(peer -> {
            if (!peer.isMember()) {
                silence.forget(peer.id);
                peer.sign = null;
            }
            if (peer.isWanted(nowNanos)) {
                return false;
            }
            peer.path().disconnect(peer.id);
            return true;
        });
        lastFound = null;
    }

    /** Returns the addresses of all known peers, such as the members of the view and departed members. */
    public List<String> addresses() {
        return all.values().stream()
                .filter(peer -> !peer.address().isEmpty())
                .map(peer -> peer.path().address(peer.address()).toString())
                .toList();
    }

    private Peer newPeer(MemberId id, NetworkPath path, String address) {
        Peer peer = all.computeIfAbsent(id, unknown -> new Peer(unknown, path));
        dirty |= peer.path() != path && !address.isEmpty();
        peer.connect(path, address);
        return peer;
    }

    /**
     * Switches the members of the view to another network path, whose links are already up. Other nodes keep their
     * paths.
     */
    public void migrate(NetworkPath to, View view) {
        main = to;
        for (Member member : view.members()) {
            Peer peer = find(member.id());
            if (peer != null && peer.isMember()) {
                peer.migrate(to, member.addresses().getOrDefault(to.transport, ""));
                peer.markReported(Peer.Fact.LINK_UP, peer.isOutboundUp());
                markDirty();
            }
        }
    }

    /** Moves the peers whose path was closed to the given new path, after their transport has opened again. */
    public void reroute(NetworkPath path) {
        for (Peer peer : all.values()) {
            if (!peer.path().isOpen() && peer.path().transport.equals(path.transport)) {
                peer.migrate(path, peer.address());
                markDirty();
            }
        }
    }
}
