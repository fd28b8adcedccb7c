package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A placeholder for a protocol while its bundle is missing. A member may enter an epoch with it, but takes part in that
 * epoch only once the next version is installed.
 *
 * @param type the type of the missing protocol
 * @param wire the wire version that the removed version used
 */
public record ProtocolStandIn(String type, WireVersion wire) implements ProtocolFactory {

    /** The wire version of a protocol that was never installed at this node. */
    public static final WireVersion UNKNOWN = new WireVersion(0, 0);

    /** Accepts any settings. The next version of the protocol validates them. */
    @Override
    public void validate(Settings settings, View view) {}

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        return new Instance();
    }

    /**
     * An inactive protocol instance that only keeps an epoch's initial state for the next version. To the members that
     * have started the epoch, this member merely seems idle. That is safe because it has acknowledged nothing, and so
     * has nothing to lose. The {@link org.consort.host.kernel.membership.ProtocolDriver} buffers the incoming frames
     * meanwhile.
     */
    public static final class Instance implements DurableProtocol {

        private Optional<EpochStart> kept = Optional.empty();

        /**
         * Returns the initial state for the next version's instance. Its blocks are retained, and the caller has to
         * release them.
         */
        public EpochStart handOver() {
            EpochStart epochStart = kept.orElseThrow();
            kept = Optional.empty();
            return epochStart;
        }

        @Override
        public void start(EpochStart epochStart, long nowNanos) {
            epochStart.pending().forEach(block -> block.slab().retain());
            kept = Optional.of(epochStart);
        }

        @Override
        public boolean canSubmit() {
            return false;
        }

        @Override
        public void submit(Block block) {
            throw new IllegalStateException("a protocol that is being replaced accepts no blocks");
        }

        @Override
        public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {}

        @Override
        public void linkUp(MemberId peer, long nowNanos) {}

        @Override
        public void linkDown(MemberId peer, long nowNanos) {}

        @Override
        public void suspect(MemberId peer, boolean suspected, long nowNanos) {}

        @Override
        public void crashed(MemberId peer, long nowNanos) {}

        @Override
        public void admit(Member joiner, long nowNanos) {}

        @Override
        public void leave(long nowNanos) {}

        @Override
        public boolean checkpoint() {
            return false;
        }

        @Override
        public void stored(long token, long nowNanos) {}

        @Override
        public void diskFails(String why, long nowNanos) {}

        @Override
        public void recovered(Slab slab, int offset, int length) {
            throw new IllegalStateException("a protocol that is being replaced can't read its log");
        }

        @Override
        public void resume(EpochStart start, Member self, long nowNanos) {
            throw new IllegalStateException("a protocol that is being replaced can't read its log");
        }

        @Override
        public void replicas(List<Member> present, long nowNanos) {}

        @Override
        public Optional<byte[]> snapshotRecord() {
            return Optional.empty();
        }

        @Override
        public List<byte[]> recordsToKeep() {
            return List.of();
        }

        @Override
        public void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos) {}

        @Override
        public void onDeadline(long nowNanos) {}

        @Override
        public long nextDeadlineNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public void flush(long nowNanos) {}

        @Override
        public List<Block> stop() {
            List<Block> pending = kept.map(EpochStart::pending).orElse(List.of());
            kept = Optional.empty();
            return pending;
        }

        @Override
        public void close() {
            stop().forEach(block -> block.slab().release());
        }

        @Override
        public Statistics statistics() {
            return Statistics.NONE;
        }
    }
}
