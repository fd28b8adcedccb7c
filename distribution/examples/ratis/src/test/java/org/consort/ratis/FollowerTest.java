package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.consort.MemberId;
import org.consort.internal.FileTrees;
import org.consort.processes.Await;
import org.consort.spi.protocol.EngineContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a single follower, to which the test sends a leader's requests. */
@Execution(ExecutionMode.CONCURRENT)
class FollowerTest {

    private static final MemberId LEADER = new MemberId("a", 1);
    private static final MemberId SELF = new MemberId("b", 1);
    private static final MemberId JOINER = new MemberId("c", 1);
    private static final RatisSettings SETTINGS = new RatisSettings(TimeUnit.MINUTES.toNanos(1), 1 << 16);

    private final UUID group = UUID.randomUUID();
    private final ExecutorService worker = new Workers().create(SELF);
    private final Path directory;
    private final RatisServer server;

    FollowerTest(@TempDir Path folder) {
        Path files = folder.resolve("log");
        var context = (EngineContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EngineContext.class}, (proxy, method, args) -> files);
        directory = files;
        server = new RatisServer(SETTINGS, SELF, group, context, worker);
        server.start(List.of(LEADER, SELF), new FrameRpc(new Outbox(context, 0), SETTINGS));
    }

    @AfterEach
    void close() throws InterruptedException {
        server.close();
        assertTrue(worker.awaitTermination(20, TimeUnit.SECONDS), "the worker hangs");
    }

    @Test
    void adopts_new_voters_from_a_request_that_also_truncates_its_log() throws Exception {
        append(1, voters(1, 0, LEADER, SELF), command(1, 1)).get(20, TimeUnit.SECONDS);

        append(2, voters(2, 1, LEADER, SELF), voters(2, 2, LEADER, SELF, JOINER))
                .get(20, TimeUnit.SECONDS);

        assertEquals(Set.of(LEADER, SELF, JOINER), server.status().voters());
    }

    @Test
    void ignores_the_voters_in_the_snapshot_of_a_deposed_leader() throws Exception {
        append(2, voters(1, 0, LEADER, SELF), voters(2, 1, LEADER, SELF, JOINER))
                .get(20, TimeUnit.SECONDS);
        var stale = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(1)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
                .setLastRaftConfigurationLogEntryProto(voters(1, 0, LEADER, SELF));

        serve(FrameKind.INSTALL_SNAPSHOT, stale.build()).get(20, TimeUnit.SECONDS);

        assertEquals(Set.of(LEADER, SELF, JOINER), server.status().voters());
    }

    @Test
    void overwrites_an_uncommitted_first_entry_even_after_the_next_leaders_heartbeat() throws Exception {
        append(1, voters(1, 0, LEADER, SELF)).get(20, TimeUnit.SECONDS);
        append(2).get(20, TimeUnit.SECONDS);

        append(2, voters(2, 0, LEADER, SELF)).get(20, TimeUnit.SECONDS);

        assertEquals(List.of(2L, 0L), server.lastPosition());
    }

    @Test
    void fails_and_shuts_down_when_its_log_files_are_deleted() throws Exception {
        append(1, voters(1, 0, LEADER, SELF)).get(20, TimeUnit.SECONDS);
        FileTrees.delete(directory);

        append(1, command(1, 1), command(1, 2));

        Await.until("the failure", this::hasFailed);
    }

    private boolean hasFailed() {
        try {
            server.status();
            return false;
        } catch (IllegalStateException expected) {
            return true;
        }
    }

    /**
     * Sends an {@code AppendEntries} request. The entry before the given entries, if any, is declared to be of term 1.
     * Only the leader of term 2 reports entries as committed.
     */
    private CompletableFuture<byte[]> append(long term, LogEntryProto... entries) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(term == 1 ? -1 : entries.length)
                .addAllEntries(List.of(entries));
        if (entries.length > 0 && entries[0].getIndex() > 0) {
            request.getPreviousLogBuilder().setTerm(1);
        }
        return serve(FrameKind.APPEND_ENTRIES, request.build());
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(FrameRpc.peerId(LEADER).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(group)));
    }

    private CompletableFuture<byte[]> serve(FrameKind kind, MessageLite request) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        ByteBuffer bytes = ByteBuffer.wrap(request.toByteArray());
        server.serve(FrameRpc.parseRequest(kind, bytes), 0, reply::complete);
        return reply;
    }

    private static LogEntryProto voters(long term, long index, MemberId... members) {
        var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        for (MemberId member : members) {
            entry.getConfigurationEntryBuilder()
                    .addPeersBuilder()
                    .setId(FrameRpc.peerId(member).toByteString());
        }
        return entry.build();
    }

    /** Returns a command entry that is so large that two of them do not fit into one log file. */
    private static LogEntryProto command(long term, long index) {
        var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        entry.getStateMachineLogEntryBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(ByteString.copyFrom(new byte[5000]));
        return entry.build();
    }
}
