package org.consort.host.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.End;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.context.MembershipListener;
import org.consort.host.discovery.GroupSearch;
import org.consort.host.log.Lineage;
import org.consort.host.membership.Heartbeats;
import org.consort.host.network.NetworkPath;
import org.consort.host.network.TransportAddress;
import org.consort.host.peers.FailureDetector;
import org.consort.host.peers.FrameSender;
import org.consort.host.peers.NetworkPaths;
import org.consort.host.peers.Peer;
import org.consort.host.peers.Peers;
import org.consort.host.policy.RecoveryPolicy;
import org.consort.host.policy.RecoveryPolicy.Action;
import org.consort.host.policy.RecoveryPolicy.Decision;
import org.consort.host.state.GroupState;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.Heartbeat;
import org.consort.host.wire.StateCopy.Kind;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges partitions when this member meets another side of its group: one that continued without it, or another line altogether. The side
 * that does not prevail yields, after asking. A member that allows it promises not to yield to the asker's line, so that the two sides
 * can't both vanish. Group's thread.
 */
public final class PartitionMerge implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMerge.class);
    private static final long PROBE_FACTOR = 10;
    private static final long PROMISE_FACTOR = 5;
    private static final long LOST_FACTOR = 300;
    /** How many other groups and sides it can deal with at once. */
    private static final int GROUP_LIMIT = 256;

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final FrameSender sender;
    private final NetworkPaths paths;
    private final Heartbeats heartbeats;
    private final FailureDetector detector;
    private final GroupSearch search;
    private final long suspicionNanos;
    private final Map<Long, Long> promises = new HashMap<>();
    private final Set<Long> warnedOf = new HashSet<>();
    private final Map<String, Long> lost = new HashMap<>();
    private long nextProbeNanos;
    private long approachDueNanos;
    private String warning = "";
    private String denial = "";
    private long deniedUntilNanos = Long.MIN_VALUE;
    /** When this member last met another group. */
    private long metNanos;

    public PartitionMerge(
            MemberContext context,
            GroupState state,
            Peers peers,
            FrameSender sender,
            NetworkPaths paths,
            Heartbeats heartbeats,
            FailureDetector detector,
            GroupSearch search) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.sender = sender;
        this.paths = paths;
        this.heartbeats = heartbeats;
        this.detector = detector;
        this.search = search;
        this.suspicionNanos = context.settings().timing().suspicionNanos();
        this.nextProbeNanos = context.now() + suspicionNanos;
    }

    /** A node has sent a heartbeat with its line and view. */
    public void heard(Peer from, Heartbeat theirs, long nowNanos) {
        if (context.phase() != Phase.MEMBER || !theirs.copy().isMember()) {
            return;
        }
        boolean isNews = from.viewLine() != theirs.line() || from.viewNumber() != theirs.number();
        from.setView(theirs.line(), theirs.number());
        if (state.excluded().isPresent() && (theirs.copy().kind() == Kind.ACTIVE || isInLaterEpoch(theirs))) {
            askToYield(from, nowNanos);
            return;
        }
        if (theirs.receiverIsMember()) {
            return;
        }
        View ours = state.view();
        if (!isSameSide(theirs)) {
            meet(from, theirs, nowNanos);
        } else if (theirs.number() > ours.number()) {
            leftBehind(from, theirs, nowNanos);
        } else if (isNews && theirs.number() < ours.number()) {
            // This member can only conclude that it was left behind once it knows that both have the same history.
            sendHeartbeat(from, nowNanos);
        }
    }

    /**
     * Whether the other member has begun an epoch that this one has not. The protocol of the old epoch may exclude this member after the
     * last entry. The view does not change then, but this member can never reach the new epoch. It has to rejoin.
     */
    private boolean isInLaterEpoch(Heartbeat theirs) {
        return isSameSide(theirs) && theirs.copy().epoch() > state.epoch();
    }

    /** Whether one of the two views follows the other. */
    private boolean isSameSide(Heartbeat theirs) {
        return theirs.line() == state.view().line() && !isForked(theirs);
    }

    /**
     * Whether two sides with the same line have diverged, because each considered the other proven dead: they have
     * different views with the same number.
     */
    private boolean isForked(Heartbeat theirs) {
        Lineage lineage = state.lineage();

        return differ(lineage.digestAt(theirs.number()), theirs.side().digest())
                || differ(lineage.digestAt(theirs.receiversNumber()), theirs.receiversDigest());
    }

    private static boolean differ(long digest, long other) {
        return digest != Lineage.UNKNOWN && other != Lineage.UNKNOWN && digest != other;
    }

    /**
     * The group continues with that member, and with the other members of this view that move to its side. They may
     * fail before this node has the group's state.
     */
    private void prepareToYield(Peer other, Heartbeat theirs) {
        state.retained().retain(state, theirs.line());
        List<String> names = new ArrayList<>(state.otherNames());
        names.add(other.id.name());
        context.notes().wasWith(names);
    }

    /** The group has continued without this member. */
    private void leftBehind(Peer from, Heartbeat theirs, long nowNanos) {
        if (theirs.receiversNumber() != state.view().number()) {
            // The other side has to know this member's last view before it can tell whether both have the same history.
            sendHeartbeat(from, nowNanos);
            return;
        }
        // A member that is leaving knows this already. It ends when the protocol says that all remaining members
        // know it, too.
        if (!context.isLeaving()) {
            askToYield(from, nowNanos);
        }
    }

    /** Heartbeats can be old: their sender may have died since, and the others too. Only an answer shows that the group's state is there. */
    private void askToYield(Peer to, long nowNanos) {
        sender.send(to.id, FrameKind.YIELD_ASK, ours(to).write(new ByteWriter()), nowNanos);
    }

    private void sendHeartbeat(Peer to, long nowNanos) {
        sender.send(to.id, FrameKind.HEARTBEAT, ours(to).write(new ByteWriter()), nowNanos);
    }

    /** Another line, or another side of this one. */
    private void meet(Peer from, Heartbeat theirs, long nowNanos) {
        boolean forced = RecoveryPolicy.isSuperseded(state.describe(), theirs.copy());
        if (from.isMember() && !forced && state.forceable().isEmpty()) {
            // It has left this member's view, and the protocol does not know that yet: it has to form a view without it
            // first.
            detector.complain(from.id, "it continued on another line without this member", nowNanos);
            return;
        }
        Decision decision = decide(from, theirs);
        if (decision.action() == Action.REFUSE) {
            warn(decision.why());
            logOtherGroup(from, theirs);
        } else if (decision.yields() && !promised(side(theirs), nowNanos)) {
            askToYield(from, nowNanos);
        }
    }

    /** Names a side: its line, or if that is this member's own, the line and the oldest member. */
    private long side(Heartbeat theirs) {
        return theirs.line() == state.view().line()
                ? theirs.line() ^ ~(long) theirs.side().oldest()
                : theirs.line();
    }

    private Decision decide(Peer from, Heartbeat theirs) {
        return RecoveryPolicy.decide(ours(from).copy(), from.id.name(), theirs.copy());
    }

    private boolean prevails(Peer from, Heartbeat theirs) {
        return RecoveryPolicy.prevails(ours(from).copy(), theirs.copy());
    }

    /** A node denies access to this one. If this member is blocked, that may be the reason. */
    public void denied(String address, String why, long nowNanos) {
        deniedUntilNanos = nowNanos + 2 * PROBE_FACTOR * suspicionNanos;
        denial = "the node at " + address + " denies access to this node (" + why
                + "): give this node the same 'security' setting and secrets as that node, and restart this node";
        context.statusChanged();
    }

    /** Why another node denies access to this one; empty if none has done so recently. */
    public String denial() {
        return context.now() < deniedUntilNanos ? denial : "";
    }

    /** What an operator has to decide; empty if there is nothing. */
    public String warning() {
        return warning;
    }

    private void warn(String text) {
        if (!text.equals(warning)) {
            warning = text;
            context.statusChanged();
        }
    }

    private void logOtherGroup(Peer from, Heartbeat theirs) {
        metNanos = context.now();

        if (warnedOf.size() < GROUP_LIMIT && warnedOf.add(theirs.side().origin())) {
            LOG.warn(
                    "CONSORT-H209 group={} line={} another group with this name is running, with {}, line {}:"
                            + " the two were founded separately, and both have acknowledged entries or logs on disk, so"
                            + " neither yields. Decide which one to keep. Then save the data that only the other one"
                            + " has, stop its nodes, move their log-GROUP directories away if there are any, and start"
                            + " them again with the seeds of the group that you keep",
                    context.name(),
                    Long.toHexString(state.view().line()),
                    from.id,
                    Long.toHexString(theirs.line()));
        }
    }

    /**
     * A member of another side asks whether it may yield to this one. An excluded member is about to give up its state itself, unless it is blocked.
     * Then it may have the newest copy that is left, and answers those in older views like any blocked member. Otherwise each would wait for the other.
     */
    public void onYieldRequest(Peer from, Heartbeat theirs, long nowNanos) {
        if (context.phase() != Phase.MEMBER || context.isLeaving()) {
            return;
        }
        // A member of this view may yield only if it is stuck in an earlier epoch.
        if (from.isMember() && (!isSameSide(theirs) || theirs.copy().epoch() >= state.epoch())) {
            return;
        }
        boolean isExcluded = state.excluded().isPresent();
        if (isSameSide(theirs)) {
            if (theirs.number() >= state.view().number() && !from.isMember()
                    || isExcluded && state.stalled().isEmpty()) {
                return;
            }
        } else if (!isExcluded && promises.size() < GROUP_LIMIT && prevails(from, theirs)) {
            promises.put(side(theirs), nowNanos + PROMISE_FACTOR * suspicionNanos);
        } else {
            return;
        }
        // The answer needs the digest of the asker's view. No heartbeat may have named that view yet.
        from.setView(theirs.line(), theirs.number());
        ByteWriter grant = ours(from).write(new ByteWriter().putLong(theirs.line()));
        sender.send(from.id, FrameKind.YIELD_GRANT, grant, nowNanos);
    }

    /** A member of a side that prevails allows this one to yield. Meanwhile this side may have changed, or promised not to. */
    public void onYieldGrant(Peer from, ByteReader in, long nowNanos) {
        long line = in.getLong();
        Heartbeat theirs = Heartbeat.read(in);
        in.check(theirs.copy().isMember(), "a grant from a node that is not a member");
        if (context.phase() != Phase.MEMBER || context.isLeaving()) {
            return;
        }
        if (theirs.receiverIsMember() && isSameSide(theirs)) {
            if (state.excluded().isPresent() && isInLaterEpoch(theirs)) {
                rejoin(from, theirs, "the group began epoch " + theirs.copy().epoch() + " without this member");
            }
            return;
        }
        if (isSameSide(theirs) && theirs.number() > state.view().number()) {
            rejoin(
                    from,
                    theirs,
                    "view " + theirs.number()
                            + " of the group was formed without this member, which was presumed dead");
            return;
        }
        // An excluded member can't continue anyway.
        boolean yields = state.excluded().isPresent()
                ? !prevails(from, theirs)
                : decide(from, theirs).yields();
        if (!yields || promised(side(theirs), nowNanos)) {
            return;
        }
        // The sender may be in this view: if it was forced, it left the view without the protocol, which could not
        // remove it.
        if (line == state.view().line()) {
            LOG.warn("CONSORT-H206 group={} line={} yields-to={}", context.name(), Long.toHexString(line), from.id);
            prepareToYield(from, theirs);
            if (state.isDurable()) {
                context.notes().ignoreLog(state.logExtent(line, state.protocol().salvage()));
            }
            context.finish(
                    End.DIVERGED,
                    "another part of the group, with " + from.id
                            + ", takes precedence; this member yields to it and rejoins");
        }
    }

    /** Ends this member, because another one on the same side is ahead of it. */
    private void rejoin(Peer ahead, Heartbeat theirs, String why) {
        prepareToYield(ahead, theirs);
        boolean isSure = theirs.receiversDigest() != Lineage.UNKNOWN;
        if (isSure && state.isDurable()) {
            // The group is running, and this node has newer state than its snapshot on disk.
            context.notes()
                    .ignoreLog(state.logExtent(
                            state.view().line(), state.protocol().salvage()));
        }
        context.finish(isSure ? End.EXCLUDED : End.DIVERGED, why);
    }

    /**
     * Members were removed from the view. Something between them and this member may have refused connections, so that
     * they seem to be dead: looks for them for a while.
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

    /** Called at every tick. From time to time it looks for other lines at the seeds. */
    public void tick(long nowNanos) {
        promises.values().removeIf(until -> until <= nowNanos);
        search.probeFirstSeed(nowNanos);
        if (nowNanos < nextProbeNanos || context.phase() != Phase.MEMBER) {
            return;
        }
        if (nowNanos - metNanos > 2 * PROBE_FACTOR * suspicionNanos) {
            warn("");
        }
        lost.values().removeIf(until -> until <= nowNanos);
        nextProbeNanos = nowNanos + (lost.isEmpty() ? PROBE_FACTOR : 1) * suspicionNanos;
        Set<String> addresses = new LinkedHashSet<>(search.discovery().addresses());
        addresses.addAll(lost.keySet());
        if (!state.stalled().isEmpty()) {
            // The member that this one needs may not be among the seeds.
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

    /** A seed answered. */
    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        search.probed(path, address, id);
        if (id.equals(context.self()) || peers.find(id) != null) {
            return;
        }
        peers.lease(id, path, address, nowNanos + 2 * suspicionNanos);
    }

    /** A link to a node that isn't a member is up. That node has to connect back before it can answer. */
    public void linked(Peer peer, long nowNanos) {
        sender.send(peer.id, FrameKind.APPROACH, new ByteWriter().putText(peer.path().address), nowNanos);
        sender.send(peer.id, FrameKind.HEARTBEAT, heartbeats.to(peer).write(new ByteWriter()), nowNanos);
    }

    /**
     * Ends this member if the protocol has excluded it while it leaves. Otherwise it keeps its state until it meets a member that has
     * the group's: the message that excluded this one may have been the last one of members that have died since.
     */
    public void checkExclusion(long nowNanos) {
        if (state.excluded().isEmpty() || context.phase() != Phase.MEMBER) {
            return;
        }
        if (context.isLeaving()) {
            context.finish(End.EXCLUDED, state.excluded().get());
            return;
        }
        if (nowNanos >= approachDueNanos) {
            approachDueNanos = nowNanos + context.settings().timing().heartbeatNanos();
            approachMembers(nowNanos);
        }
        if (nowNanos - state.excludedNanos() > context.settings().timing().suspicionNanos()) {
            state.stalled(state.excluded().get()
                    + ", and this member retains its state until it finds a member that has the group's state");
        }
    }

    /**
     * The others have formed a view without this member. They may have closed their links to it, and have to connect
     * back to inform it.
     */
    private void approachMembers(long nowNanos) {
        for (Peer peer : peers.members()) {
            if (peer.isOutboundUp()) {
                linked(peer, nowNanos);
            }
        }
    }

    private Heartbeat ours(Peer to) {
        return heartbeats.to(to);
    }

    private boolean promised(long line, long nowNanos) {
        return promises.getOrDefault(line, Long.MIN_VALUE) > nowNanos;
    }
}
