package org.consort.host.kernel.epochs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.EngineContext;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel;

/** The callbacks through which a member's protocol instances report events to the member, and request its services. */
public interface EpochListener {
    /** Sends a complete frame, including the host's header, over the given network path. */
    Channel.Offer send(MemberId to, NetworkPath path, Frame frame);

    /** Called when the protocol delivers a block of the current epoch. */
    void deliver(Block block, long firstIndex, long epoch);

    /** Called when the protocol installs a view of the current epoch. */
    void installed(View view);

    /** See {@link org.consort.spi.protocol.DurableContext#voters}. */
    default void votersChanged(VoterSet before, VoterSet now) {}

    /** See {@link org.consort.spi.protocol.DurableContext#termBegins}. */
    default void termBegins(long term) {}

    /** See {@link org.consort.spi.protocol.DurableContext#needsSnapshot}. */
    default void needsSnapshot(MemberId from) {}

    /** See {@link org.consort.spi.protocol.DurableContext#overwritten}. */
    default void overwritten(Block block, long firstIndex) {}

    /** Called when the protocol reports that this member was excluded from the group. */
    void excluded(String why);

    /** See {@link ProtocolContext#stalled}. */
    void stalled(String why);

    /** See {@link VotingContext#collected}. */
    void collected(Tally tally);

    /** See {@link ProtocolContext#readable}. Called only for the current epoch. */
    void readable(long token);

    /** See {@link BypassContext#includes}. */
    default void includes(MemberId member) {}

    /** See {@link BypassContext#bypassed}. */
    default void bypassed(List<MemberId> members) {}

    /** See {@link ProtocolContext#recordExclusion}. */
    boolean recordExclusion(Collection<MemberId> members);

    /** See {@link ProtocolContext#complain}. */
    void complain(MemberId peer, String why);

    /** See {@link ProtocolContext#responseTimeoutNanos}. */
    long responseTimeoutNanos(MemberId peer);

    /** See {@link ProtocolContext#logBudgetBytes}. */
    long logBudgetBytes();

    /**
     * Opens the durable log for a protocol instance that is about to start. Returns empty if the instance stores no
     * records.
     *
     * @param continues whether the records of the previous epoch are still needed
     */
    default Optional<RecordLog> openLog(ResolvedStack stack, Protocol protocol, boolean continues) {
        return Optional.empty();
    }

    /** See {@link EngineContext#wakeUp}. May be called from any thread. */
    default void wakeUp() {}

    /** See {@link EngineContext#createTempDirectory}. May be called from any thread. */
    default Path createTempDirectory() throws IOException {
        throw new IOException("this member has no data directory");
    }
}
