package org.consort.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;
import org.consort.MemberId;
import org.consort.spi.Blocking;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Implements Ratis's RPC on top of the group's transport. Ratis calls it on its own threads, which block until the
 * replies arrive.
 */
final class FrameRpc implements ServerFactory, RaftServerRpc {

    private static final String PARAMETER = "consort.rpc";

    /** The RPC type, which Ratis instantiates by its class name. */
    public static final class Type implements RpcType {
        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.getNonNull(PARAMETER, RpcFactory.class);
        }
    }

    /** An incoming request. Executing it produces the reply, and may block. */
    interface Request {
        CompletableFuture<? extends MessageLite> execute(RaftServer server) throws IOException;
    }

    private record Call<R>(MemberId callee, Parser<R> parser, CompletableFuture<R> reply) {
        void complete(ByteBuffer bytes) {
            reply.complete(parse(parser, bytes));
        }
    }

    private final Map<Long, Call<?>> calls = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();
    private final AtomicLong lastCall = new AtomicLong();
    private final Outbox outbox;
    private final RatisSettings settings;

    FrameRpc(Outbox outbox, RatisSettings settings) {
        this.outbox = outbox;
        this.settings = settings;
    }

    /**
     * Returns the Ratis peer ID of a member. The ID includes the incarnation, so a process that has lost its log never
     * votes under its old identity.
     */
    static RaftPeerId peerId(MemberId member) {
        return RaftPeerId.valueOf(member.name() + "#" + Long.toHexString(member.incarnation()));
    }

    static MemberId memberId(RaftPeerId peer) {
        String id = peer.toString();
        int hash = id.indexOf('#');
        return new MemberId(id.substring(0, hash), Long.parseUnsignedLong(id.substring(hash + 1), 16));
    }

    Parameters parameters() {
        Parameters parameters = new Parameters();
        parameters.put(PARAMETER, this, RpcFactory.class);
        return parameters;
    }

    // ---- incoming frames

    /** Copies a request out of a frame. */
    static Request parseRequest(FrameKind kind, ByteBuffer bytes) {
        switch (kind) {
            case REQUEST_VOTE -> {
                var request = parse(RequestVoteRequestProto.parser(), bytes);
                // Clear two fields of the reply. Ratis ignores the vote of a server whose log is empty, because that
                // server may have lost its disk. Here such a server has only missed the first entry, and may be needed
                // for a majority. The shutdown flag is cleared because the host decides when a member stops.
                return server -> CompletableFuture.completedFuture(server.requestVote(request).toBuilder()
                        .clearLastEntry()
                        .clearShouldShutdown()
                        .build());
            }
            case APPEND_ENTRIES -> {
                // Clear the initializing flag, because an initializing server refuses to vote. If the leader dies while
                // it is adding that server, the other members may already need its vote.
                var request = parse(AppendEntriesRequestProto.parser(), bytes).toBuilder()
                        .clearInitializing();
                if (!request.hasPreviousLog()) {
                    // Withhold the commit index, because Ratis would otherwise commit one entry more than it has
                    // matched against the leader's log.
                    request.setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
                }
                return server -> append(server, request.build());
            }
            case INSTALL_SNAPSHOT -> {
                var request = parse(InstallSnapshotRequestProto.parser(), bytes);
                return server -> CompletableFuture.completedFuture(install(server, request));
            }
            case START_LEADER_ELECTION -> {
                var request = parse(StartLeaderElectionRequestProto.parser(), bytes);
                return server -> CompletableFuture.completedFuture(server.startLeaderElection(request));
            }
            default -> throw new IllegalArgumentException(kind + " is not a request");
        }
    }

    /**
     * Appends entries. If they conflict with the local log, a separate request truncates the log first, because Ratis
     * loses any change of voters that is in the same request as a truncation.
     */
    private static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, AppendEntriesRequestProto request) throws IOException {
        RaftLog log = division(server, request.getServerRequest()).getRaftLog();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            TermIndex held = log.getTermIndex(request.getEntries(i).getIndex());
            if (held != null && held.getTerm() != request.getEntries(i).getTerm()) {
                var upToConflict = request.toBuilder()
                        .clearEntries()
                        .addAllEntries(request.getEntriesList().subList(0, i + 1))
                        .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
                return server.appendEntriesAsync(upToConflict.build())
                        .thenCombine(server.appendEntriesAsync(request), (first, reply) -> reply);
            }
        }
        return server.appendEntriesAsync(request);
    }

    /**
     * Installs a snapshot. The voter configuration is removed from a deposed leader's request, because Ratis would
     * refuse the snapshot but still adopt its voters.
     */
    private static MessageLite install(RaftServer server, InstallSnapshotRequestProto request) throws IOException {
        long term = division(server, request.getServerRequest()).getInfo().getCurrentTerm();
        var checked = request.toBuilder();
        if (request.getLeaderTerm() < term) {
            checked.clearLastRaftConfigurationLogEntryProto();
        }
        return server.installSnapshot(checked.build());
    }

    private static RaftServer.Division division(RaftServer server, RaftRpcRequestProto header) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }

    private static <T> T parse(Parser<T> parser, ByteBuffer bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("not a message of Ratis: " + e.getMessage());
        }
    }

    void replied(MemberId from, long callId, ByteBuffer bytes) {
        Call<?> call = calls.get(callId);
        if (call != null && call.callee().equals(from)) {
            call.complete(bytes);
        }
    }

    /** Fails all pending calls to a member whose link is down. */
    void linkDown(MemberId peer) {
        calls.values().stream()
                .filter(call -> call.callee().equals(peer))
                .forEach(call -> call.reply().completeExceptionally(new IOException("no link to " + peer)));
    }

    // ---- outgoing calls

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return call(FrameKind.REQUEST_VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return call(FrameKind.APPEND_ENTRIES, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return call(
                FrameKind.INSTALL_SNAPSHOT, request.getServerRequest(), request, InstallSnapshotReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return call(
                FrameKind.START_LEADER_ELECTION,
                request.getServerRequest(),
                request,
                StartLeaderElectionReplyProto.parser());
    }

    private <R> R call(FrameKind kind, RaftRpcRequestProto header, MessageLite request, Parser<R> parser)
            throws IOException {
        MemberId callee = memberId(RaftPeerId.valueOf(header.getReplyId()));
        Call<R> call = new Call<>(callee, parser, new CompletableFuture<>());
        Outbox.Envelope envelope = new Outbox.Envelope(callee, kind, lastCall.incrementAndGet(), request.toByteArray());
        calls.put(envelope.number(), call);
        try {
            outbox.post(envelope);
            return Blocking.get(call.reply(), settings.requestTimeoutNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(callee + " did not answer " + kind, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(kind + " was interrupted");
        } finally {
            calls.remove(envelope.number());
            outbox.cancel(envelope);
        }
    }

    /** Called by the thread that replicates to a follower, after each call that has failed. */
    @Override
    public void handleException(RaftPeerId follower, Exception e, boolean reconnect) {
        LogAppender appender = appenders.get(follower);
        if (appender != null && appender.getLeaderState().isFollowerBootstrapping(appender.getFollower())) {
            // Fake a successful append, because a busy leader checks the progress of a new server only on that event.
            // Otherwise it would wait forever for a dead server, and refuse all other membership changes.
            appender.getLeaderState().onFollowerSuccessAppendEntries(appender.getFollower());
        }
        // Pause here, because Ratis retries a failed snapshot transfer without any delay.
        LockSupport.parkNanos(settings.electionNanos() / 8);
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        LogAppender appender = ServerFactory.super.newLogAppender(server, leader, follower);
        appenders.values().removeIf(old -> !old.isRunning());
        appenders.put(follower.getId(), appender);
        return appender;
    }

    // ---- trivial methods: this RPC has no addresses, and the host manages the links

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return this;
    }

    @Override
    public RpcType getRpcType() {
        return new Type();
    }

    @Override
    public @Nullable InetSocketAddress getInetSocketAddress() {
        return null;
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {}

    @Override
    public void start() {}

    @Override
    public void close() {}
}
