package org.consort.host.member;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.durable.storage.EpochBoundary;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.epochs.RecordLog;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.peers.ResponseTimeout;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.MemoryShare;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.slf4j.Logger;

/**
 * Forwards the calls that protocols and low-level components make to the higher-level components of the member that
 * handle them. This keeps the lower components independent of the higher ones. Runs on the group's thread, unless an
 * interface is documented otherwise.
 */
final class Upcalls implements Parts.Calls {
    private static final Logger LOG = PlainTextLogger.of(Upcalls.class);

    private final LocalMember member;

    /**
     * Creates the upcalls for a member that is still under construction. No method may be called before that
     * construction is complete.
     */
    Upcalls(LocalMember member) {
        this.member = member;
    }

    private Parts parts() {
        return member.parts;
    }

    @Override
    public void finish(End end, String why) {
        member.ending.finish(end, why);
    }

    @Override
    public void eject(MemberId id, String why) {
        parts().ejection.eject(id, why, parts().context.now());
    }

    @Override
    public void statusChanged() {
        parts().reporter.report();
    }

    @Override
    public Channel.Offer send(MemberId to, NetworkPath path, Frame frame) {
        parts().context.markActive();
        return parts().sender.protocol(to, path, frame, parts().context.now());
    }

    @Override
    public void deliver(Block block, long firstIndex, long epoch) {
        parts().context.markActive();
        if (!member.role().applies(block, firstIndex)) {
            return;
        }
        if (parts().pauses.isWatching()) {
            parts().pauses.delivered(parts().context.now());
        }
        parts().applier.deliver(block, firstIndex, epoch);
        parts().context.counters().delivered(block.entries(), block.length());
        if (block.level() == Delivery.ATOMIC) {
            parts().retention.delivered(block);
            parts().sponsor.delivered(block);
        }
        parts().stackChange.endEpochIfDecided();
        parts().votes.flush();
    }

    @Override
    public void protocolThrew(ProtocolFactory factory, Throwable cause) {
        if (!(cause instanceof OutOfMemoryError) && !parts().recovery.isParked()) {
            member.ending.protocolFailed(factory, cause.toString());
        }
    }

    @Override
    public void installed(View view) {
        member.role().installed(view);
    }

    @Override
    public void termBegins(long term) {
        parts().state.termBegins(term);
        parts().sponsor.termBegins(term);
    }

    @Override
    public void needsSnapshot(MemberId from) {
        parts().recovery.needsSnapshot(from);
    }

    @Override
    public void overwritten(Block block, long firstIndex) {
        parts().recovery.overwritten(block, firstIndex);
    }

    @Override
    public void votersChanged(VoterSet before, VoterSet now) {
        parts().reporter.checkVoters();
        if (!before.ids().isEmpty() && !before.ids().equals(now.ids())) {
            LOG.info("group={} voters={} previous={}", parts().context.name(), now.ids(), before.ids());
            // Takes a snapshot so that, even if the end of the log is lost, a restart can't return to earlier voters
            // that this node could outvote alone.
            parts().storage.requestSnapshot();
        }
    }

    @Override
    public void excluded(String why) {
        parts().state.excluded(why);
    }

    @Override
    public void stalled(String why) {
        parts().state.stalled(why);
    }

    @Override
    public void collected(Tally tally) {
        parts().votes.collected(tally);
    }

    @Override
    public void readable(long token) {
        parts().reads.readable(token);
    }

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        return parts().ownReport.recordExclusion(members);
    }

    @Override
    public long logBudgetBytes() {
        return MemoryShare.LOG.of(parts().context.memory().bytes());
    }

    @Override
    public long responseTimeoutNanos(MemberId peer) {
        return ResponseTimeout.of(
                parts().peers.find(peer), parts().context.settings().timing().responseNanos());
    }

    @Override
    public void includes(MemberId id) {
        parts().ownReport.includes(id);
    }

    @Override
    public void bypassed(List<MemberId> members) {
        LOG.info(
                "group={} view={} bypassed={}",
                parts().context.name(),
                parts().state.view().number(),
                members);
        parts().votes.resubmit();
    }

    @Override
    public void complain(MemberId peer, String why) {
        long nowNanos = parts().context.now();
        // Complaints are ignored after a pause of this node, which makes the protocol's timers expire although no other
        // member is at fault.
        if (!parts().silence.isResuming(nowNanos)) {
            parts().detector.complain(peer, why, nowNanos);
        }
    }

    @Override
    public void wakeUp() {
        parts().context.wakeUp();
    }

    @Override
    public Path createTempDirectory() throws IOException {
        return parts().context.environment().dataDirectory().createTempDirectory();
    }

    @Override
    public Optional<RecordLog> openLog(ResolvedStack on, Protocol protocol, boolean continues) {
        return parts().storage
                .open(on, EpochBoundary.of(parts().state), protocol, continues)
                .map(RecordLog.class::cast);
    }

    @Override
    public void tally(Slab slab, int offset, int length, long index) {
        parts().votes.tallied(new ByteReader(slab, offset, length), index);
    }

    @Override
    public void stack(ByteReader payload, Member origin, long index) {
        parts().stackChange.entry(payload, origin, index);
    }

    @Override
    public void levelsRaised() {
        parts().modelUpdates.postponeRemoved();
        parts().upgrade.levelsRaised();
    }

    @Override
    public boolean postpone(String model, Throwable failure) {
        return parts().modelUpdates.postpone(model, failure);
    }

    @Override
    public ChannelHandler handler(TransportAddress own) {
        return member.handler(own);
    }

    @Override
    public void endCycle() {
        parts().context.guarded("the end of a burst", member.dutyCycle::end);
    }

    @Override
    public void threadChanged() {
        member.dutyCycle.rearm();
    }

    @Override
    public void onLastRound() {
        parts().sponsor.close();
    }

    @Override
    public void onlyCopiesRemain() {
        parts().forcedChange.continueWithRemainingCopies();
    }
}
