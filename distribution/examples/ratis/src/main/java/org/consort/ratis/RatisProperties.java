package org.consort.ratis;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.RaftServerConfigKeys.ThreadPool;
import org.apache.ratis.server.RaftServerConfigKeys.Write;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Builds Ratis's configuration. Its defaults suit one large server per process, whereas here several servers may share
 * a small heap.
 */
final class RatisProperties {

    /** A request with this many bytes of entries fits into a frame, even with a tag and a length for each. */
    private static final int APPEND_BYTES = ProtocolContext.FRAME_LIMIT_BYTES / 8 * 7;

    private RatisProperties() {}

    static RaftProperties of(RatisSettings settings, Path directory) {
        RaftProperties p = new RaftProperties();
        RaftConfigKeys.Rpc.setType(p, new FrameRpc.Type());
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.toFile()));

        TimeDuration election = TimeDuration.valueOf(settings.electionNanos() / 1_000_000, TimeUnit.MILLISECONDS);
        Rpc.setTimeoutMin(p, election);
        Rpc.setTimeoutMax(p, election.multiply(2));
        // Delay the first election timeout. The oldest member starts an election immediately, and a second candidate
        // would only disturb it while the servers start.
        Rpc.setFirstElectionTimeoutMin(p, election.multiply(4));
        Rpc.setFirstElectionTimeoutMax(p, election.multiply(6));
        LeaderElection.setLeaderStepDownWaitTime(p, election.multiply(4));
        // Keep Ratis from closing itself after a long JVM pause, because the host decides what happens to such a
        // member.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.ONE_DAY.multiply(365));

        // Use fixed thread pools. The default cached pools hand over each task by yielding in a loop, which is very
        // slow on a busy machine.
        ThreadPool.setClientCached(p, false);
        ThreadPool.setClientSize(p, 1);
        ThreadPool.setServerCached(p, false);
        ThreadPool.setServerSize(p, 2);
        // Composing append requests is unnecessary, because requests arrive one at a time.
        Log.setAppendEntriesComposeEnabled(p, false);

        // These files are never read after a crash, but commits still wait for the disk. Ratis's "unsafe flush" would
        // not help: it only queues the syncs, and waits for all of them at the end of a segment or a term.
        Log.setSegmentSizeMax(p, SizeInBytes.valueOf(settings.segmentBytes()));
        Log.setPreallocatedSize(p, SizeInBytes.valueOf("4KB"));
        Log.setSegmentCacheNumMax(p, 2);
        Log.setQueueByteLimit(p, SizeInBytes.valueOf("8MB"));
        Log.setWriteBufferSize(p, SizeInBytes.valueOf(ProtocolContext.FRAME_LIMIT_BYTES));
        Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(APPEND_BYTES));
        Log.Appender.setBufferElementLimit(p, 4096);
        Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf(APPEND_BYTES));
        Write.setByteLimit(p, SizeInBytes.valueOf("32MB"));
        // Ratis's retry cache can expire quickly, because OrderingState filters duplicates.
        RetryCache.setExpiryTime(p, TimeDuration.ONE_SECOND);

        // Let Ratis ask for a snapshot after every entry. CommitQueue provides one only when all members have advanced
        // far enough.
        Snapshot.setAutoTriggerEnabled(p, true);
        Snapshot.setAutoTriggerThreshold(p, 1);
        Log.setPurgeUptoSnapshotIndex(p, true);
        Log.setPurgeGap(p, 1);
        return p;
    }
}
