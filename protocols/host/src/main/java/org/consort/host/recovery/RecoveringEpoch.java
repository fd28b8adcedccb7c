package org.consort.host.recovery;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.context.MemberContext;
import org.consort.host.membership.PeerLinks;
import org.consort.host.membership.PeerSummary;
import org.consort.host.modules.ProtocolStandIn;
import org.consort.host.network.NetworkPath;
import org.consort.host.storage.EpochLog;
import org.consort.host.wire.FrameKind;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;
import org.jspecify.annotations.Nullable;

/**
 * An epoch from before a crash that is recovered from the log. Outside its machine, processes have their current
 * incarnations; inside, each is the voter whose disk it has. Group's thread.
 */
final class RecoveringEpoch implements ProtocolContext {

    private static final int PRESENT_LIMIT = 256;

    /** Receives what the machine delivers. */
    public interface Owner {
        /** A block of the epoch. */
        void deliver(RecoveringEpoch by, Block block, long firstIndex);

        /** A view of the epoch. */
        void installed(RecoveringEpoch by, View view);

        /** See {@link ProtocolContext#voters}. */
        void voters(VoterSet voters);

        /** See {@link ProtocolContext#overwrites}. */
        void overwrites(boolean areCommitted);

        /** The epoch is over. The view has the members that continue. */
        void ended(RecoveringEpoch by, View view);
    }

    private final MemberContext context;
    private final PeerLinks peers;
    private final Owner owner;
    private final long epoch;
    private final boolean isReadOnly;
    private final Frame frame = new Frame();
    private final Map<String, MemberId> present = new LinkedHashMap<>();
    private final Map<MemberId, NetworkPath> reportedLinks = new LinkedHashMap<>();
    private String stalled = "";
    private @Nullable Protocol machine;
    private @Nullable EpochLog epochLog;

    /** @param isReadOnly whether the machine only reads its log, and takes no part in the recovery, because its protocol has failed */
    RecoveringEpoch(MemberContext context, PeerLinks peers, Owner owner, long epoch, boolean isReadOnly) {
        this.context = context;
        this.peers = peers;
        this.owner = owner;
        this.epoch = epoch;
        this.isReadOnly = isReadOnly;
    }

    void setMachine(Protocol made) {
        machine = made;
    }

    void setLog(EpochLog opened) {
        epochLog = opened;
    }

    Protocol machine() {
        Protocol made = machine;
        if (made == null) {
            throw new IllegalStateException("the protocol has not been created yet");
        }
        return made;
    }

    long epoch() {
        return epoch;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    /** Whether the protocol can't even read its log. */
    boolean isUnread() {
        return machine instanceof ProtocolStandIn.Machine && epochLog != null;
    }

    String stalled() {
        return stalled;
    }

    /** A process has recovered this epoch: this node's own, or another one. */
    void returned(Member is, long nowNanos) {
        MemberId before = present.get(is.name());
        if (isReadOnly || is.id().equals(before) || before == null && present.size() >= PRESENT_LIMIT) {
            return;
        }
        present.put(is.name(), is.id());
        if (before != null && reportedLinks.remove(before) != null) {
            machine().linkDown(before, nowNanos);
        }
        machine().returned(is);
    }

    /** After every burst. */
    void burstEnd(long nowNanos) {
        if (!isReadOnly) {
            reportLinks(nowNanos);
            machine().burstEnd(nowNanos);
        }
    }

    long nextDeadlineNanos() {
        return isReadOnly ? Long.MAX_VALUE : machine().nextDeadlineNanos();
    }

    /** A deadline has passed, perhaps this machine's. */
    void deadline(long nowNanos) {
        if (nextDeadlineNanos() <= nowNanos) {
            machine().deadline(nowNanos);
        }
    }

    /** Reports to the machine which links went up or down. */
    private void reportLinks(long nowNanos) {
        for (Map.Entry<String, MemberId> one : present.entrySet()) {
            if (one.getValue().equals(context.self())) {
                continue;
            }
            NetworkPath over = peers.find(one.getValue())
                    .filter(PeerSummary::isOutboundUp)
                    .map(PeerSummary::path)
                    .orElse(null);
            NetworkPath before = reportedLinks.get(one.getValue());
            if (before != null && before != over) {
                reportedLinks.remove(one.getValue());
                machine().linkDown(one.getValue(), nowNanos);
            }
            if (over != null && before != over) {
                reportedLinks.put(one.getValue(), over);
                machine().linkUp(one.getValue(), nowNanos);
            }
        }
    }

    /** A frame of this epoch. Frames from processes that have not recovered it are ignored. */
    void frame(MemberId from, Slab slab, int offset, int length) {
        if (from.equals(present.get(from.name()))) {
            machine().frame(from, slab, offset, length, context.now());
        }
    }

    @Override
    public Channel.Offer send(MemberId to, Frame filled) {
        MemberId now = present.get(to.name());
        NetworkPath over = now == null ? null : reportedLinks.get(now);
        return now == null || over == null
                ? Channel.Offer.UNREACHABLE
                : peers.sendProtocolFrame(now, over, filled, context.now());
    }

    @Override
    public Frame frame() {
        return frame.clear().putByte(FrameKind.PROTOCOL).putInt((int) epoch);
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        owner.deliver(this, block, firstIndex);
    }

    @Override
    public void install(View next) {
        owner.installed(this, next);
    }

    @Override
    public void excluded(String why) {
        throw new IllegalStateException("a protocol that recovers must not exclude its member: " + why);
    }

    @Override
    public void voters(VoterSet voters) {
        owner.voters(voters);
    }

    @Override
    public void overwrites(boolean areCommitted) {
        owner.overwrites(areCommitted);
    }

    @Override
    public void resumed(View next) {
        if (!isReadOnly) {
            owner.ended(this, next);
        }
    }

    @Override
    public void stalled(String why) {
        stalled = why;
    }

    @Override
    public void collected(Tally tally) {
        // There are no votes in an epoch that is only being ended.
    }

    /** The configured value: processes report their pauses only when they are members. */
    @Override
    public long responseTimeoutNanos(MemberId peer) {
        return context.settings().timing().responseNanos();
    }

    @Override
    public void complain(MemberId peer, String why) {
        // A member that does not return in time is left out.
    }

    @Override
    public void store(Frame record) {
        if (!isReadOnly) {
            EpochLog.of(epochLog).store(record);
        }
    }

    @Override
    public long sync() {
        return isReadOnly ? 1 : EpochLog.of(epochLog).sync();
    }
}
