package org.consort.quorum;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.ByteReader;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.SendWindow;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;

/**
 * The Raft implementation of the protocol SPI. A leader orders the blocks in its log, and an entry is committed when a
 * quorum of the voters holds it. This class forwards the host's calls to a {@code RaftMachine}.
 *
 * <p>See {@code docs/internals/quorum.md}.
 */
final class QuorumProtocol implements DurableProtocol {

    private final QuorumSettings settings;
    private final MemberId self;
    private final SendWindow window;
    private final GatedContext host;
    private final RecoveredState recovered = new RecoveredState();
    private @Nullable RaftMachine machine;
    private @Nullable FrameHandler frameHandler;

    QuorumProtocol(QuorumSettings settings, MemberId self, ProtocolContext host) {
        this.settings = settings;
        this.self = self;
        this.window = new SendWindow(
                settings.windowBytes(),
                host,
                () -> Objects.requireNonNull(machine).log.view());
        this.host = new GatedContext(host, window::delivered);
    }

    @Override
    public void start(EpochStart epochStart, long nowNanos) {
        View view = epochStart.view();
        resume(epochStart, view.members().get(view.rankOf(self)), nowNanos);
    }

    @Override
    public boolean checkpoint() {
        return !host.isOut() && machine().checkpoint();
    }

    @Override
    public void stored(long token, long nowNanos) {
        if (!host.isOut()) {
            machine().stored(token);
            machine().advance(nowNanos);
        }
    }

    @Override
    public void diskFails(String why, long nowNanos) {
        if (!host.isOut()) {
            machine().context.durable().fails(why);
            machine().advance(nowNanos);
        }
    }

    @Override
    public void recovered(Slab slab, int offset, int length) {
        recovered.add(slab, offset, length);
    }

    @Override
    public void resume(EpochStart epochStart, Member process, long nowNanos) {
        RaftMachine made = new RaftMachine(settings, process, host, epochStart, recovered);
        recovered.release();
        machine = made;
        frameHandler = new FrameHandler(made);
        made.begin(epochStart.pending(), nowNanos);
    }

    @Override
    public void replicas(List<Member> present, long nowNanos) {
        if (!host.isOut()) {
            machine().replicas(present);
            machine().advance(nowNanos);
        }
    }

    @Override
    public boolean canSubmit() {
        return machine != null && !host.isShut() && machine.accepts(window.bytes());
    }

    @Override
    public void submit(Block block) {
        window.submitted(block);
        machine().pendingBlocks.submit(block);
    }

    @Override
    public int blockBytes() {
        return window.blockBytes();
    }

    @Override
    public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        FrameHandler handler = frameHandler;
        if (handler != null && !host.isOut()) {
            handler.frame(from, new ByteReader(slab, offset, length), nowNanos);
            machine().advance(nowNanos);
        }
    }

    @Override
    public void linkUp(MemberId peer, long nowNanos) {
        if (!host.isOut()) {
            machine().linkUp(peer);
            machine().advance(nowNanos);
        }
    }

    @Override
    public void linkDown(MemberId peer, long nowNanos) {
        if (!host.isOut()) {
            machine().linkDown(peer);
        }
    }

    @Override
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        machine().status.suspect(peer, suspected);
        machine().advance(nowNanos);
    }

    @Override
    public void crashed(MemberId peer, long nowNanos) {
        machine().status.crashed(peer);
        machine().advance(nowNanos);
    }

    @Override
    public void neverEntered(MemberId peer, long nowNanos) {
        machine().status.neverEntered(peer);
        machine().advance(nowNanos);
    }

    @Override
    public void admit(Member joiner, long nowNanos) {
        machine().admit(joiner, nowNanos);
        machine().advance(nowNanos);
    }

    @Override
    public void leave(long nowNanos) {
        machine().leave();
        machine().advance(nowNanos);
    }

    @Override
    public void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos) {
        machine().changeVoters(expected, wanted, nowNanos);
        machine().advance(nowNanos);
    }

    @Override
    public Optional<byte[]> snapshotRecord() {
        return host.isShut() || machine().log.base().isUnknown()
                ? Optional.empty()
                : Optional.of(
                        LogRecords.ofSnapshot(machine().log, machine().delivery.delivered()));
    }

    @Override
    public List<byte[]> recordsToKeep() {
        return LogRecords.toKeep(
                machine().term, machine().log, machine().delivery.delivered());
    }

    @Override
    public boolean readIndex(long token, long nowNanos) {
        return !host.isShut() && machine().read(token, nowNanos);
    }

    @Override
    public void onDeadline(long nowNanos) {
        machine().advance(nowNanos);
    }

    @Override
    public long nextDeadlineNanos() {
        return machine == null || host.isOut() ? Long.MAX_VALUE : machine.nextDeadlineNanos();
    }

    @Override
    public void flush(long nowNanos) {
        if (machine != null && !host.isOut()) {
            machine.advance(nowNanos);
            machine.burstEnd(nowNanos);
            window.update(machine.pendingBlocks.bytes(), 1, nowNanos);
        }
    }

    @Override
    public List<Block> stop() {
        host.shut();
        return machine().pendingBlocks.undelivered();
    }

    @Override
    public UndeliveredTail salvage() {
        return machine().salvage();
    }

    @Override
    public void close() {
        host.end();
        recovered.release();
        if (machine != null) {
            machine.close();
        }
    }

    @Override
    public Optional<MemberId> leader(View view) {
        return machine().term.leader();
    }

    @Override
    public Statistics statistics() {
        return machine == null ? Statistics.NONE : machine.statistics(window.bytes());
    }

    private RaftMachine machine() {
        RaftMachine now = machine;
        if (now == null) {
            throw new IllegalStateException("the protocol instance was not started");
        }
        return now;
    }
}
