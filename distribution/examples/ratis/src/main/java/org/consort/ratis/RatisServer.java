package org.consort.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedFunction;
import org.consort.MemberId;
import org.consort.spi.Blocking;
import org.consort.spi.protocol.EngineContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps one {@link RaftServer} for use by the group's thread. Calls that could block run in order on a worker thread.
 */
final class RatisServer {

    private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);

    /**
     * The maximum amount of input that may be queued for the worker. Further input is dropped, and its senders retry.
     */
    private static final int BACKLOG_BYTES = 1 << 24;

    private static final int TASK_BYTES = 4096;

    private interface Task {
        void run(RaftServer server) throws IOException;
    }

    private final RatisSettings settings;
    private final EngineContext context;
    private final ExecutorService worker;
    private final RaftPeerId self;
    private final RaftGroupId group;
    private final CommitQueue commits;
    private final ClientId client = ClientId.randomId();
    private final Semaphore backlog = new Semaphore(BACKLOG_BYTES);
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable Throwable failure;
    private volatile boolean isReconfiguring;

    // These fields are accessed only by the worker thread.
    private @Nullable Path directory;
    private @Nullable RaftServer server;
    private long lastCall;
    private boolean mayCampaign = true;

    RatisServer(RatisSettings settings, MemberId self, UUID group, EngineContext context, ExecutorService worker) {
        this.settings = settings;
        this.context = context;
        this.worker = worker;
        this.self = FrameRpc.peerId(self);
        this.group = RaftGroupId.valueOf(group);
        this.commits = new CommitQueue(context::wakeUp, this::fail);
    }

    /**
     * Starts the server with these voters. The first voter starts an election immediately. A joiner passes no voters,
     * and waits until the leader contacts it.
     */
    void start(List<MemberId> voters, FrameRpc rpc) {
        worker.execute(() -> {
            try {
                directory = context.createTempDirectory();
                server = RaftServer.newBuilder()
                        .setServerId(self)
                        .setGroup(RaftGroup.valueOf(group, peers(voters)))
                        .setOption(RaftStorage.StartupOption.FORMAT)
                        .setStateMachine(commits)
                        .setProperties(RatisProperties.of(settings, directory))
                        .setParameters(rpc.parameters())
                        .setThreadGroup(Thread.currentThread().getThreadGroup())
                        .build();
                server.start();
                division = server.getDivision(group);
                if (!voters.isEmpty() && FrameRpc.peerId(voters.get(0)).equals(self)) {
                    server.startLeaderElection(campaignRequest());
                }
                context.wakeUp();
            } catch (Exception | Error e) {
                fail(e);
            }
        });
    }

    private StartLeaderElectionRequestProto campaignRequest() {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(self.toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                .setLeaderLastEntry(TermIndexProto.getDefaultInstance())
                .build();
    }

    private void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
        context.wakeUp();
    }

    CommitQueue commits() {
        return commits;
    }

    /**
     * Returns the server's current view of its Raft group.
     *
     * @throws IllegalStateException if the server has failed, for example because its disk is full
     */
    RaftStatus status() {
        RaftServer.Division running = division;
        if (failure != null || running != null && !running.getInfo().isAlive()) {
            throw new IllegalStateException(
                    "Ratis has stopped: " + (failure == null ? "see its log" : failure), failure);
        } else if (running == null) {
            return RaftStatus.STARTING;
        }
        // Read the term before and after the other values, so that the configuration is known to be that of a ready
        // leader in this same term.
        DivisionInfo info = running.getInfo();
        long term = info.getCurrentTerm();
        boolean isReady = !isReconfiguring && info.isLeaderReady();
        RaftConfiguration voters = running.getRaftConf();
        boolean isSettled = voters.getPreviousPeers().isEmpty()
                && voters.getLogEntryIndex() <= running.getRaftLog().getLastCommittedIndex();
        return new RaftStatus(
                term,
                Optional.ofNullable(info.getLeaderId()).map(FrameRpc::memberId),
                isReady && isSettled && term == info.getCurrentTerm(),
                members(voters.getCurrentPeers()),
                members(voters.getPreviousPeers()));
    }

    /** Serves another server's request. If it fails, there is no reply. */
    void serve(FrameRpc.Request request, int bytes, Consumer<byte[]> onReply) {
        execute(bytes, () -> {}, running -> {
            var reply = request.execute(running);
            campaignOnlyAsVoter(running);
            // Wait in steps and check for a shutdown, because after a disk error Ratis never completes its pending
            // writes.
            while (!Blocking.awaitUninterruptibly(reply, TimeUnit.SECONDS.toNanos(1))) {
                if (worker.isShutdown()) {
                    return;
                }
            }
            onReply.accept(Blocking.join(reply).toByteArray());
        });
    }

    /**
     * Pauses elections while this server is not a voter, and resumes them when it is, because a non-voter that starts
     * an election shuts down. A joiner is not a voter yet, and a suspected member may become a voter again.
     */
    private void campaignOnlyAsVoter(RaftServer running) throws IOException {
        RaftServer.Division own = running.getDivision(group);
        boolean isVoter = own.getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(self));
        if (isVoter != mayCampaign && own.getInfo().getLifeCycleState().isRunning()) {
            running.leaderElectionManagement(
                    isVoter
                            ? LeaderElectionManagementRequest.newResume(client, self, group, ++lastCall)
                            : LeaderElectionManagementRequest.newPause(client, self, group, ++lastCall));
            mayCampaign = isVoter;
        }
    }

    /** Appends a command to the log, if this server is the leader. The callback may run on any thread. */
    void submit(byte[] command, Runnable onRejection) {
        execute(command.length, onRejection, running -> {
            RaftClientRequest request = RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(self)
                    .setGroupId(group)
                    .setCallId(++lastCall)
                    .setType(RaftClientRequest.writeRequestType())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                    .build();
            running.submitClientRequestAsync(request).whenComplete((reply, e) -> {
                if (e != null || !reply.isSuccess()) {
                    onRejection.run();
                }
            });
        });
    }

    /**
     * Tries to change the voters. The change fails if the voters no longer match the expected status. A later status
     * shows the result.
     */
    void setVoters(RaftStatus expected, Collection<MemberId> wanted) {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(expected.voters()))
                .setServersInNewConf(peers(wanted))
                .build();
        reconfigure(running ->
                running.setConfigurationAsync(new SetConfigurationRequest(client, self, group, ++lastCall, change)));
    }

    void transferLeadership(MemberId to) {
        long timeoutMillis = TimeUnit.NANOSECONDS.toMillis(settings.requestTimeoutNanos());
        reconfigure(running -> running.transferLeadershipAsync(
                new TransferLeadershipRequest(client, self, group, ++lastCall, FrameRpc.peerId(to), timeoutMillis)));
    }

    private void reconfigure(CheckedFunction<RaftServer, CompletableFuture<?>, IOException> request) {
        isReconfiguring = true;
        Runnable done = () -> {
            isReconfiguring = false;
            context.wakeUp();
        };
        execute(0, done, running -> request.apply(running).whenComplete((reply, e) -> done.run()));
    }

    private void execute(int bytes, Runnable onRefusal, Task task) {
        if (!backlog.tryAcquire(bytes + TASK_BYTES)) {
            onRefusal.run();
            return;
        }
        worker.execute(() -> {
            try {
                if (server != null && !worker.isShutdown()) {
                    task.run(server);
                }
            } catch (IOException | RuntimeException e) {
                // Raft treats this like a lost message. A failure of the server itself is detected by status().
                LOG.debug("{} refused a request", self, e);
                onRefusal.run();
            } catch (Error e) {
                fail(e);
            } finally {
                backlog.release(bytes + TASK_BYTES);
            }
        });
    }

    /** Returns the term and the index of the last log entry, which Raft uses to compare logs. */
    List<Long> lastPosition() {
        RaftServer.Division running = division;
        TermIndex last = running == null ? null : running.getRaftLog().getLastEntryTermIndex();
        return last == null ? List.of(0L, 0L) : List.of(last.getTerm(), last.getIndex());
    }

    /** Reads the commands after an index, committed or not. Unlike the other methods, this may wait for the disk. */
    List<LogEntry> readAfter(long index) {
        List<LogEntry> entries = new ArrayList<>();
        RaftServer.Division running = division;
        try {
            LogEntryProto entry = running == null ? null : running.getRaftLog().get(index + 1);
            while (running != null && entry != null) {
                if (entry.hasStateMachineLogEntry()) {
                    entries.add(CommitQueue.toEntry(entry));
                }
                entry = running.getRaftLog().get(entry.getIndex() + 1);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entries;
    }

    /**
     * Shuts down the server, deletes its files, and ends the worker. That takes about a second, for which this method
     * does not wait.
     */
    void close() {
        commits.discard();
        worker.execute(() -> {
            try {
                if (server != null) {
                    server.close();
                }
                if (directory != null) {
                    FileUtils.deleteFully(directory);
                }
            } catch (IOException e) {
                LOG.warn("{} can't delete {}; the node's next start will try again", self, directory, e);
            }
        });
        worker.shutdown();
    }

    private static List<RaftPeer> peers(Collection<MemberId> members) {
        return members.stream()
                .map(member ->
                        RaftPeer.newBuilder().setId(FrameRpc.peerId(member)).build())
                .toList();
    }

    private static Set<MemberId> members(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> FrameRpc.memberId(peer.getId()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
