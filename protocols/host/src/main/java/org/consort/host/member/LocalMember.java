package org.consort.host.member;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.DirectMessage;
import org.consort.Force;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.discovery.PartitionProbe;
import org.consort.host.admission.join.AdmissionPolicy;
import org.consort.host.admission.join.Joiner;
import org.consort.host.admission.join.LogRetention;
import org.consort.host.admission.join.Sponsor;
import org.consort.host.admission.merge.PartitionMerge;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.admission.retained.CrashReports;
import org.consort.host.admission.retained.RemainingCopies;
import org.consort.host.admission.retained.RetainedState;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.metrics.PauseMeter;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.wire.ForceFrame;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.MemberReport;
import org.consort.host.change.stack.ForcedStackChange;
import org.consort.host.change.stack.StackChange;
import org.consort.host.change.stack.VoterChanges;
import org.consort.host.change.update.BundleUpdates;
import org.consort.host.change.update.ModelBundleUpdates;
import org.consort.host.change.update.ProtocolBundleUpdate;
import org.consort.host.change.update.RollingUpgrade;
import org.consort.host.change.update.TransportBundleUpdate;
import org.consort.host.direct.DirectMessages;
import org.consort.host.durable.backup.LiveBackup;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.durable.recovery.GroupRecovery;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.ForceAdvice;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.GroupStatus.ProtocolFailure;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MemberContext.Phase;
import org.consort.host.kernel.epochs.EpochListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.epochs.RecordLog;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.membership.Heartbeats;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.ProtocolDriver;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.ordering.Backpressure;
import org.consort.host.kernel.ordering.LinearizableReads;
import org.consort.host.kernel.ordering.OrderingWatchdog;
import org.consort.host.kernel.ordering.VoteAnswers;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.peers.ResponseTimeout;
import org.consort.host.kernel.peers.SilenceDetector;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.state.MissingMembers;
import org.consort.host.kernel.submission.SubmissionPacer;
import org.consort.host.kernel.submission.SubmissionQueue;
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
import org.slf4j.LoggerFactory;

/**
 * This node's member of a group: one incarnation, from the opening of its channel to its end. It looks for the group, is a member once, and
 * ends.
 *
 * <p>This is the only class that knows all parts. It creates them from the bottom up, and says in which order they receive events, frames
 * and time. A part calls only parts that were created before it. The few calls in the other direction are at the end of this file.
 *
 * <p>Everything runs on the group's thread, unless a method says otherwise.
 */
public final class LocalMember {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

    /** The group that outlives its members. */
    public interface Owner {
        /** The group as users hold it. */
        Group group();

        /** Its models. */
        GroupModels models();

        /** The state that an earlier incarnation may have retained. */
        RetainedState retained();

        /** Saves state that this node gives up. */
        StateRescue rescue();

        /** The receivers of direct messages, by subject. */
        Map<String, Consumer<DirectMessage>> receivers();

        /** What the user has asked for. */
        MemberEnd.Request request();

        /** The configured seeds. */
        List<String> seeds();

        /** A member was created, and is about to start. */
        void memberCreated(LocalMember member);

        /**
         * The member has ended, or could not be created.
         *
         * @param learned addresses at which the next incarnation may find the group
         */
        void ended(End end, String why, List<String> learned, long nowNanos);
    }

    private final Owner owner;
    private final MemberContext context;
    private final SubmissionQueue submissions;
    private final SubmissionPacer pacer;
    private final SilenceDetector silence;
    private final Peers peers;
    private final NetworkPaths paths;
    private final FrameSender sender;
    private final FailureDetector detector;
    private final LogApplier applier;
    private final LogStorage storage;
    private final Epochs epochs;
    private final ProtocolDriver driver;
    private final GroupState state;
    private final RetainedState retained;
    private final PauseMeter pauses;
    private final LinearizableReads reads;
    private final LiveBackup backups = new LiveBackup();
    private final VoteAnswers votes;
    private final Backpressure backpressure;
    private final OrderingWatchdog orderingWatchdog;
    private final MemberModels models;
    private final DirectMessages direct;
    private final GroupSearch search;
    private final Membership membership;
    private final Heartbeats heartbeats;
    private final CrashReports crashReports;
    private final Replicas replicas;
    private final GroupRecovery recovery;
    private final RemainingCopies remainingCopies;
    private final Joiner joiner;
    private final AdmissionPolicy admission;
    private final LogRetention retention;
    private final Sponsor sponsor;
    private final PartitionMerge merge;
    private final PartitionProbe probe;
    private final VoterChanges voterChanges;
    private final StackChange stackChange;
    private final ForcedStackChange forcedChange;
    private final ModelBundleUpdates modelUpdates;
    private final RollingUpgrade upgrade;
    private final TransportBundleUpdate transportUpdate;
    private final ProtocolBundleUpdate protocolUpdate;
    private final EpochCleanup cleanup;
    private final GracefulLeave leave;
    private final Ejection ejection;
    private final MemberStatistics statistics;
    private final StatusReporter reporter;
    final LinkEvents links;
    final FrameDispatcher frames;
    final DutyCycle dutyCycle;

    private final Queue<Runnable> closingSteps = new ArrayDeque<>();
    private Optional<ProtocolFailure> protocolFailure = Optional.empty();

    /** @param learned addresses at which earlier incarnations have met the group */
    LocalMember(GroupContext host, Owner owner, NetworkPath path, Collection<String> learned) {
        this.owner = owner;
        this.retained = owner.retained();
        HostSettings.Timing timing = host.settings().timing();
        HostSettings.Bounds bounds = host.settings().bounds();
        long tickNanos = Math.max(1, Math.min(timing.heartbeatNanos(), timing.joinRetryNanos()) / 2);
        Upcalls upcalls = new Upcalls();

        // The member itself, and its links.
        context = new MemberContext(host, host.status().self(), path, upcalls);
        submissions = new SubmissionQueue(
                bounds.submissions().bytes(host.memory()),
                bounds.messageBytes(),
                "this node is not in the group yet",
                context.executor()::wake,
                host.executors().callbacks().waitCheck());
        silence = new SilenceDetector(timing.suspicionNanos(), tickNanos, this::suspicionChanged);
        peers = new Peers(path, context.self(), timing.suspicionNanos(), silence);
        paths = new NetworkPaths(context, peers, upcalls, path);
        sender = new FrameSender(peers, timing.suspicionNanos());
        direct = new DirectMessages(context, peers, sender, owner.receivers());
        detector = new FailureDetector(context, peers, sender, silence);

        // The log, and the protocols that order it.
        applier = new LogApplier(context.self(), submissions, host, upcalls);
        storage = new LogStorage(context, this::snapshotStored);
        epochs = new Epochs(context.self(), upcalls, context.guard());
        pacer = new SubmissionPacer(3 * timing.heartbeatNanos());
        driver = new ProtocolDriver(context, epochs, peers, detector, submissions, pacer);
        state = new GroupState(
                context, applier, epochs, paths, storage, new MissingMembers(peers), this::updatingModel);
        pauses = new PauseMeter(context.name(), host.counters().pauses()::add);
        reads = new LinearizableReads(context, state, epochs, submissions);
        votes = new VoteAnswers(context, state, epochs, submissions);
        backpressure = new Backpressure(context, peers, sender, submissions, pacer);
        orderingWatchdog =
                new OrderingWatchdog(context, state, peers, submissions, backpressure, pauses, this::orderingStopped);
        models = new MemberModels(context, owner.group(), owner.models(), applier, submissions, reads, votes);

        // The membership, joining and recovery.
        search = new GroupSearch(context, peers, paths, owner.seeds(), learned);
        membership = new Membership(context, state, applier, epochs, driver, peers, submissions);
        heartbeats = new Heartbeats(context, state, peers, sender, detector, storage);
        crashReports = new CrashReports(context, state, retained, peers, sender, epochs, search::addCandidate, storage);
        PeerLinks peerLinks = new PeerLinks(peers, sender);
        TransportRedirect redirect = new TransportRedirect(context, state, this::hasSponsor);
        admission = new AdmissionPolicy(context, state, peerLinks);
        replicas = new Replicas(context, state, membership, models, peerLinks, admission::refusal);
        recovery =
                new GroupRecovery(context, state, retained, membership, models, storage, peerLinks, replicas, redirect);
        remainingCopies = new RemainingCopies(context, state, retained, peerLinks, upcalls);
        joiner = new Joiner(
                context, state, retained, membership, models, peerLinks, search, recovery, crashReports, redirect);
        retention = new LogRetention(context, state, peerLinks);
        sponsor = new Sponsor(
                context, state, peerLinks, retention, admission, joiner, replicas, crashReports, remainingCopies);
        merge = new PartitionMerge(context, state, retained, heartbeats::ownSide);
        probe = new PartitionProbe(context, peers, paths, search);

        // Changes of the voters, of the stack and of its bundles.
        voterChanges = new VoterChanges(context, state, peers, sender);
        stackChange = new StackChange(
                context, state, membership, epochs, paths, submissions, orderingWatchdog, pauses, silence);
        forcedChange = new ForcedStackChange(
                context,
                state,
                membership,
                peers,
                sender,
                stackChange,
                recovery,
                replicas,
                joiner,
                orderingWatchdog,
                remainingCopies);
        upgrade = new RollingUpgrade(context, state, models, submissions);
        modelUpdates = new ModelBundleUpdates(context, state, models, submissions, upgrade);
        transportUpdate = new TransportBundleUpdate(context, state, membership, peers, sender, detector);
        protocolUpdate = new ProtocolBundleUpdate(context, state, membership, epochs, stackChange, transportUpdate);
        cleanup = new EpochCleanup(context, epochs, peers, paths, storage, protocolUpdate);

        // Leaving, reporting, and what drives all of the above.
        leave = new GracefulLeave(context, state, submissions, owner::request);
        ejection = new Ejection(context, state, peers, submissions, sponsor, votes);
        ResponseTimeout response = new ResponseTimeout(timing.responseNanos(), timing.suspicionNanos());
        statistics = new MemberStatistics(context, state, peers, sender, detector, silence, response, epochs);
        reporter = new StatusReporter(context, state, orderingWatchdog, this::stallAdvice);
        links = new LinkEvents(
                context, peers, sender, epochs, joiner, sponsor, merge, probe, heartbeats, transportUpdate);
        frames = new FrameDispatcher(context, peers, driver, state, replicas, joiner);
        dutyCycle = new DutyCycle(context, new Cycle(), tickNanos);

        submissions.timed(context::now, host.counters().latencies()::add);
        submissions.budget(host.memory()::messageBytes, host.memory()::outgoingBytes);
        subscribe();
        routeJoinFrames();
        routeMemberFrames();
        models.start();
    }

    /** The order matters. Users learn of a change from the reporter, when everything that they may use next is ready for it. */
    private void subscribe() {
        membership.subscribe(recovery, retention);
        membership.subscribe(sponsor, statistics, admission, probe, crashReports, cleanup, driver, reads, merge, votes);
        membership.subscribe(direct, upgrade, reporter, stackChange, heartbeats, protocolUpdate);
    }

    private void routeJoinFrames() {
        long leaseNanos = 3 * context.settings().timing().suspicionNanos();
        frames.fromAnyNode(
                FrameKind.APPROACH,
                f -> peers.lease(f.from(), f.path(), f.body().getText(), f.nowNanos() + leaseNanos));
        frames.fromAnyNode(
                FrameKind.JOIN_REQUEST,
                f -> sponsor.onJoinRequest(f.from(), f.path(), JoinRequest.read(f.body()), f.nowNanos()));
        frames.fromAnyNode(
                FrameKind.JOIN_RESPONSE, f -> joiner.answered(f.from(), JoinResponse.read(f.body()), f.nowNanos()));
        frames.fromAnyNode(FrameKind.BEGIN, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.begin(f.body())));
        frames.fromAnyNode(
                FrameKind.CHUNK, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.chunk(f.body(), f.slab())));
        frames.fromAnyNode(FrameKind.ENDED, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.ended(f.body())));
        frames.fromPeer(FrameKind.CREDIT, (from, in, now) -> sponsor.credit(from.id, in, now));
        frames.fromPeer(FrameKind.READY, (from, in, now) -> sponsor.ready(from.id, in, now));
        frames.fromAnyNode(
                FrameKind.LOG_ANNOUNCEMENT,
                f -> replicas.onAnnouncement(f.from(), f.path(), LogAnnouncement.read(f.body()), f.nowNanos()));
        frames.fromPeer(FrameKind.CATCH_UP, (from, in, now) -> sponsor.onCatchUp(from.id, now));
        frames.fromAnyNode(
                FrameKind.CRASH_REPORT, f -> crashReports.onForwardedReport(f.from(), f.body(), f.nowNanos()));
    }

    private void routeMemberFrames() {
        frames.fromPeer(FrameKind.HEARTBEAT, (from, in, now) -> heartbeat(from, Heartbeat.read(in), now));
        frames.fromPeer(FrameKind.DIRECT, direct::receive);
        frames.fromPeer(FrameKind.SUSPECT, detector::onNotice);
        frames.fromPeer(FrameKind.PAUSE, (from, in, now) -> detector.pauseAnnounced(from, in.getLong(), now));
        frames.fromPeer(FrameKind.AWAY, transportUpdate::announced);
        frames.fromPeer(FrameKind.AWAY_HEARD, (from, in, now) -> transportUpdate.acknowledged(from.id, in.getLong()));
        frames.fromPeer(FrameKind.SLOW, (from, in, now) -> backpressure.onNotice(from, in.getByte() != 0, now));
        frames.fromPeer(FrameKind.THROTTLE, backpressure::writesLimited);
        frames.fromPeer(
                FrameKind.MEMBER_REPORT, (from, in, now) -> statistics.onReport(from, MemberReport.read(in), now));
        frames.fromPeer(FrameKind.FAILURE, (from, in, now) -> statistics.onFailureReport(from, in.getText()));
        frames.fromPeer(FrameKind.VOTERS, voterChanges::onRequest);
        frames.fromPeer(FrameKind.FORCE, (from, in, now) -> forcedChange.onFrame(from, ForceFrame.read(in)));
        frames.fromPeer(
                FrameKind.YIELD_ASK,
                (from, in, now) -> heartbeats.onYieldRequest(from, Heartbeat.read(in), merge::onYieldRequest, now));
        frames.fromPeer(FrameKind.YIELD_GRANT, (from, in, now) -> merge.onYieldGrant(from.id, in, now));
    }

    private void heartbeat(Peer from, Heartbeat heartbeat, long nowNanos) {
        cleanup.onHeartbeat(from, heartbeat);
        if (context.phase() == Phase.MEMBER) {
            retention.onHeartbeat(from.id, heartbeat);
            sponsor.onHeartbeat(from.id, heartbeat, nowNanos);
            heartbeats.onHeartbeat(from, heartbeat, merge::onHeartbeat, nowNanos);
        } else {
            joiner.onHeartbeat(from.id, from.path(), from.address(), heartbeat, nowNanos);
        }
    }

    // ---- what channels report

    /** The first channel is open: reads what is on disk, and begins to look for the group. */
    void start() {
        context.status().started(context.executor());
        owner.memberCreated(this);
        crashReports.begin();
        recovery.begin();
        dutyCycle.deadline(context.now());
        dutyCycle.end();
    }

    /** A further channel is open. */
    void opened(NetworkPath path) {
        paths.opened(path);
    }

    /** The crash reporter of a dead member's process has sent this. */
    void crashReported(MemberId peer, byte[] content) {
        crashReports.reported(peer, content, context.now());
    }

    // ---- what the group asks for

    /** Any thread. */
    public MemberContext context() {
        return context;
    }

    public GroupState state() {
        return state;
    }

    /** Where the application submits its messages. Any thread. */
    public SubmissionQueue submissions() {
        return submissions;
    }

    /** Any thread. */
    public DirectMessages direct() {
        return direct;
    }

    /** Any thread. */
    public CompletableFuture<Outcome<Receipt>> readPoint() {
        return reads.point();
    }

    /** Any thread. */
    public CompletableFuture<Receipt> backup(OutputStream out, LiveBackup.Content content) {
        return backups.take(context, state, reads, out, content);
    }

    public void changeStack(ProtocolStack wanted, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        stackChange.propose(wanted, outcome);
    }

    public void forceStack(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        forcedChange.begin(wanted, how, outcome);
    }

    public void changeVoters(Set<String> remove, Set<String> add, CompletableFuture<Outcome<List<VoterId>>> outcome) {
        voterChanges.begin(remove, add, outcome);
    }

    public void raiseVersionLevels(CompletableFuture<Outcome<List<VersionLevel>>> outcome) {
        upgrade.raise(outcome);
    }

    public void changeSeeds(List<String> seeds) {
        search.changeSeeds(seeds);
    }

    public void leave() {
        leave.begin();
    }

    /** The parts that update bundles. Any thread. */
    public BundleUpdates.Running updates() {
        return new BundleUpdates.Running(context, state, membership, modelUpdates, protocolUpdate, transportUpdate);
    }

    /** For tests. */
    RemainingCopies remainingCopies() {
        return remainingCopies;
    }

    /** Any thread. */
    public boolean hasLastCopy() {
        return statistics.hasLastCopy();
    }

    /** Any thread. */
    public Duration threadSilence() {
        return Duration.ofNanos(context.now() - dutyCycle.tickedNanos());
    }

    /** The stack of the group's thread. Any thread. */
    public StackTraceElement[] threadStack() {
        return dutyCycle.thread().getStackTrace();
    }

    /** Gives up the group's thread, which is fenced in this protocol. The transport then calls {@link #threadLost}. Watchdog. */
    public void abandonThread(ProtocolFactory hung) {
        onProtocolFailure(hung, "it does not return");
        context.executor().abandonThread();
    }

    /** Ends this member in place of its thread, or completes the end in which that thread hangs. Watchdog. */
    void threadLost(String why) {
        context.guard().close();
        finish(protocolFailure.isPresent() || applier.isApplying() ? End.FAILED : End.RENEWED, why);
        runClosingSteps();
    }

    /** Adds this member's statistics, by name. Any thread. */
    public void describe(Map<String, String> into) {
        into.put("inbox.bytes", String.valueOf(submissions.usedBytes()));
        into.put("inbox.entries", String.valueOf(submissions.waitingEntries()));
        into.put("inbox.busy", String.valueOf(submissions.busyCount()));
        into.put("inbox.waits.ms", String.valueOf(submissions.waitsNanos() / 1_000_000));
        into.put("thread.silent.ms", String.valueOf(threadSilence().toMillis()));
        into.put("epochs.retired", String.valueOf(epochs.retired()));
        into.put("wire.protocols", String.join(" ", context.group().protocolVersions()));
        into.put("wire.models", String.join(" ", owner.models().versions()));
        into.put("recent.log.bytes", String.valueOf(retention.heldBytes()));
        into.put("transfers.serving", String.valueOf(sponsor.transfers()));
        storage.describe(into);
        state.findView()
                .filter(view -> state.isDurable())
                .ifPresent(view -> into.put("storage.group.id", Long.toHexString(view.line())));
        statistics.describe(into);
    }

    // ---- the end

    /** Ends this member: answers open requests, closes everything, and leaves it to the group to start the next incarnation. */
    private void finish(End asked, String because) {
        if (context.phase() == Phase.OVER) {
            return;
        }
        End end = switch (asked) {
            case EXCLUDED -> excluded();
            case FAILED -> failed();
            default -> asked;
        };
        protocolFailure.ifPresent(context.status()::protocolFailed);
        String why = end == End.EJECTED ? context.ejection() : because;
        long now = context.now();
        boolean restoring = joiner.isRestoring();
        List<String> addresses = new ArrayList<>(peers.addresses());
        addresses.addAll(end == End.MOVED ? search.addresses() : List.of());
        settleState(end);
        // On another thread, it can't be sure: the group's thread may enter a view at this moment.
        if (context.phase() == Phase.JOINING
                && !recovery.hasLog()
                && context.executor().isCurrent()) {
            crashReports.announceGivingUp();
        }
        boolean hasLeft = context.phase() == Phase.MEMBER && announceEnd(end, why);
        context.enter(Phase.OVER);
        LOG.info("group={} member={} ends={} why=\"{}\"", context.name(), context.self(), end, why);
        context.executors().callbacks().execute(submissions.close(why));
        Runnable last = () -> stopModels(end, why, addresses, now);
        Collections.addAll(
                closingSteps,
                joiner::close,
                sponsor::close,
                retention::close,
                () -> stackChange.giveUp(why),
                () -> reads.close(why),
                () -> direct.close(why),
                forcedChange::close,
                driver::close,
                epochs::close,
                storage::close,
                protocolUpdate::close,
                transportUpdate::close,
                () -> crashReports.close(hasLeft, owner.request() == MemberEnd.Request.SUSPEND),
                paths::close,
                // The machines of the next incarnation are created when nothing works on these any more.
                restoring ? () -> context.executors().transfer().execute(last) : last);
        runClosingSteps();
    }

    /** Neither an exception nor a hang in one step keeps the others from running. */
    private void runClosingSteps() {
        while (!closingSteps.isEmpty()) {
            try {
                closingSteps.remove().run();
            } catch (Exception | Error e) {
                LOG.error(
                        "CONSORT-H107 group={} member={} failed to shut down cleanly",
                        context.name(),
                        context.self(),
                        e);
            }
        }
    }

    /** Does with the state what {@link MemberEnd#fate} says. */
    private void settleState(End end) {
        if (applier.isApplying() && state.machines().missingModel().isPresent() && retained.isResumed()) {
            // The machines have taken it over, and have stopped in the middle of a block.
            retained.discard();
        }
        boolean isMember = context.phase() == Phase.MEMBER;
        MemberEnd facts = new MemberEnd(
                end == End.LEFT && applier.isApplying() ? End.FAILED : end,
                owner.request(),
                context.isEjected() && context.distrusted().get(),
                state.excluded().isPresent()
                        && !state.isAlone()
                        && state.missing().names().isEmpty());
        switch (facts.fate()) {
            case KEEP -> keep(isMember);
            case KEEP_FOR_FULL_TRANSFER -> {
                context.distrusted().set(true);
                keep(isMember);
                retained.requireFullTransfer();
            }
            case RESCUE -> rescue(end, isMember);
            case DROP -> {}
        }
    }

    private void keep(boolean isMember) {
        retained.retainAgain(state);
        if (isMember) {
            retained.retainAsFallback(state, protocolFailure.isPresent());
        }
    }

    private void rescue(End end, boolean isMember) {
        if (retained.index() > 0 && !retained.isResumed()) {
            retained.save();
        } else if ((isMember || retained.index() > 0)
                && !state.isDurable()
                && state.lineage().entries() > 0) {
            closingSteps.add(() -> owner.rescue().saveFailed(state));
        }
        if (end == End.DIVERGED) {
            // The other side may fail before this node has its state.
            context.counters().add(Count.DIVERGENCES);
            retained.requireFullTransfer();
        } else {
            retained.release();
        }
    }

    /** The last step: the group may start the next incarnation from then on. */
    private void stopModels(End end, String why, List<String> addresses, long now) {
        try {
            owner.models().setMissingModel(end == End.FAILED ? state.machines().missingModel() : Optional.empty());
            state.machines().stop();
            modelUpdates.close();
        } catch (Exception | Error e) {
            LOG.error("CONSORT-H105 group={} member={} a model failed to stop", context.name(), context.self(), e);
        } finally {
            owner.ended(end, why, addresses, now);
            context.over().complete(null);
        }
    }

    /**
     * Announces to the others that this member ends, unless they know already, and remembers who they are. Returns true
     * if this member has left the group, and nobody waits for it.
     */
    private boolean announceEnd(End end, String why) {
        if (end == End.FAILED || end == End.PROTOCOL_FAILED) {
            statistics.announceFailure(why);
        }
        boolean agreed = state.excluded().isPresent() || state.isAlone();
        // An exclusion after the end of this member's epoch has not changed the view.
        crashReports.announceEnd(agreed && peers.members().stream().noneMatch(peer -> peer.epoch() > state.epoch()));
        if (end == End.LEFT && agreed) {
            return true;
        }
        if (context.notes().others().isEmpty()) {
            context.notes().wasWith(state.otherNames());
        }
        return false;
    }

    private void onProtocolFailure(ProtocolFactory factory, String why) {
        if (context.phase() != Phase.OVER && protocolFailure.isEmpty() && !applier.isApplying()) {
            String message = InstalledProtocol.describe(factory) + " has failed";
            protocolFailure = Optional.of(new ProtocolFailure(factory.type(), message, recovery.hasProtocolFailed()));
            context.counters().add(Count.PROTOCOL_FAILURES);
            LOG.error("CONSORT-H119 group={} member={} {}: {}", context.name(), context.self(), message, why);
            // In case that somebody catches the exception.
            context.execute(() -> finish(End.FAILED, why));
        }
    }

    /** A protocol's bug may affect all members at once, so the state has to outlive the member. */
    private End failed() {
        if (hasSponsor()
                && applier.isApplying()
                && state.machines().missingModel().isPresent()) {
            // The group has added a model during the transfer, and refuses this node until it has that too.
            return End.RENEWED;
        }
        return protocolFailure.isPresent() && !applier.isApplying() ? End.PROTOCOL_FAILED : End.FAILED;
    }

    private End excluded() {
        if (context.isLeaveRequested()) {
            return End.LEFT;
        }
        return context.isEjected() ? End.EJECTED : End.EXCLUDED;
    }

    // ---- the duty cycle

    /** The order in which the parts do their work. */
    private final class Cycle implements DutyCycle.Work {

        @Override
        public void endBurst(long now) {
            do {
                recovery.advance();
                stackChange.advance(now);
                stackChange.sendAnswer();
                votes.flush();
                driver.reportPeers(now);
                if (context.phase() == Phase.MEMBER
                        && submissions.hasWaiting()
                        && !backpressure.isThrottled(now)
                        && state.excluded().isEmpty()) {
                    driver.submitWaiting(state.ordinal(), now);
                }
                reads.ask(now);
                epochs.burstEnd(now);
            } while (epochs.isEnding());
            storage.burstEnd(state, now);
            reads.completeReady();
            sponsor.burstEnd();
            direct.burstEnd(now);
            if (context.phase() == Phase.MEMBER) {
                backpressure.check(now);
            }
        }

        @Override
        public void afterBurst(long now) {
            if (merge.checkExclusion(now)) {
                heartbeats.contactFormerMembers(now);
            }
            reporter.checkStall();
        }

        @Override
        public void deadline(long now) {
            epochs.deadline(now);
            models.deadline(now);
            pacer.deadline();
            direct.deadline(now);
        }

        @Override
        public long nextDeadlineNanos() {
            long next = Math.min(models.timers().next(), epochs.nextDeadlineNanos());
            next = Math.min(next, Math.min(pacer.nextDeadlineNanos(), direct.nextDeadlineNanos()));
            return Math.min(next, stackChange.nextDeadlineNanos());
        }

        /** A step may start or end the membership, so the phase is checked again before the steps that rely on it. */
        @Override
        public void tick(long now, long lateNanos) {
            silence.tick(now, lateNanos);
            sender.tick(now);
            storage.tick(now);
            replicas.tick(now);
            recovery.tick(now).ifPresent(source -> joiner.catchUp(source, now));
            reads.tick(now);
            direct.tick(now);
            crashReports.tick(now);
            forcedChange.tick(now);
            if (context.phase() == Phase.JOINING) {
                sponsor.tick(now);
                joiner.tick(now);
            }
            if (context.phase() == Phase.MEMBER) {
                crashReports.renew(now);
                detector.tick(now);
                sponsor.tick(now);
                backpressure.limitWrites(sponsor.writeLimit(now), storage.isLogTooLong(), now);
                trimRecentLog(now);
                merge.tick(now);
                probe.tick(now, !state.stalled().isEmpty());
                votes.tick();
                voterChanges.tick(now);
                upgrade.tick();
                modelUpdates.tick();
                cleanup.tick();
                protocolUpdate.tick(now);
                transportUpdate.tick();
                remainingCopies.tick(now);
                pauses.tick(now);
                orderingWatchdog.tick(now);
                leave.tick(now);
            }
            if (context.phase() == Phase.MEMBER) {
                ejection.tick(now);
            }
            if (context.phase() == Phase.MEMBER) {
                reporter.checkStore(owner.models().hasOwnLimit());
                backpressure.tick(now);
            }
            if (context.phase() != Phase.OVER) {
                heartbeats.tick(now);
                peers.expire(now);
                paths.tick(now);
                statistics.tick(now, lateNanos);
            }
        }

        @Override
        public boolean isSettled(long sinceNanos) {
            return context.phase() == Phase.MEMBER
                    && state.stalled().isEmpty()
                    && submissions.isIdle()
                    && !search.isProbing()
                    && silence.hasHeardAllSince(sinceNanos);
        }
    }

    private void trimRecentLog(long now) {
        retention.tick(now);
        if (retention.takeReportDue()) {
            // The others keep as much, and can drop it when they hear how far this member is.
            heartbeats.sendNow();
        }
    }

    // ---- calls from lower parts to higher ones

    private void suspicionChanged(MemberId member, boolean suspected, String why) {
        detector.changed(member, suspected, why);
    }

    private void snapshotStored() {
        heartbeats.sendNow();
    }

    private void orderingStopped(String why) {
        stackChange.giveUp(why);
    }

    private Optional<String> updatingModel() {
        return modelUpdates.updating();
    }

    /** What an operator can do about a stall, to be appended to its reason; empty if there is nothing. */
    private String stallAdvice() {
        String denial = merge.denial();
        if (!denial.isEmpty()) {
            return "; " + denial;
        }
        if (state.forceable().isEmpty()) {
            return "";
        }
        if (state.isDurable()) {
            return replicas.forceAdvice();
        }
        return ". " + crashReports.missingReports()
                + new ForceAdvice(context.name(), state.namedStack())
                        .text(remainingCopies.withoutFiles(), remainingCopies.unheard());
    }

    private boolean hasSponsor() {
        return joiner.receiver().isPresent();
    }

    /** Implements the interfaces that lower parts declare. */
    private final class Upcalls
            implements MemberContext.Lifecycle,
                    EpochListener,
                    LogApplier.HostEntries,
                    NetworkPaths.Owner,
                    RemainingCopies.Listener {

        @Override
        public void finish(End end, String why) {
            LocalMember.this.finish(end, why);
        }

        @Override
        public void eject(MemberId member, String why) {
            ejection.eject(member, why, context.now());
        }

        @Override
        public void statusChanged() {
            reporter.report();
        }

        @Override
        public Channel.Offer send(MemberId to, NetworkPath path, Frame frame) {
            context.markActive();
            return sender.protocol(to, path, frame, context.now());
        }

        @Override
        public void deliver(Block block, long firstIndex, long epoch) {
            context.markActive();
            if (recovery.hasLog()
                    && (block.level() != Delivery.ATOMIC || !recovery.replays(firstIndex + block.entries() - 1))) {
                return;
            }
            if (pauses.isWatching()) {
                pauses.delivered(context.now());
            }
            applier.deliver(block, firstIndex, epoch);
            context.counters().delivered(block.entries(), block.length());
            if (block.level() == Delivery.ATOMIC) {
                retention.delivered(block);
                sponsor.delivered(block);
            }
            stackChange.endEpochIfDecided();
            votes.flush();
        }

        @Override
        public void protocolThrew(ProtocolFactory factory, Throwable cause) {
            if (!(cause instanceof OutOfMemoryError) && !recovery.isParked()) {
                onProtocolFailure(factory, cause.toString());
            }
        }

        @Override
        public void installed(View view) {
            if (!recovery.hasLog()) {
                membership.install(view);
            } else if (recovery.replays(view.index())) {
                sponsor.viewInstalled(view, state.view(), List.of());
                recovery.installed(view);
            }
        }

        @Override
        public void termBegins(long term) {
            state.termBegins(term);
            sponsor.termBegins(term);
        }

        @Override
        public void needsSnapshot(MemberId from) {
            recovery.needsSnapshot(from);
        }

        @Override
        public void overwritten(Block block, long firstIndex) {
            recovery.overwritten(block, firstIndex);
        }

        @Override
        public void votersChanged(VoterSet before, VoterSet now) {
            reporter.checkVoters();
            if (!before.ids().isEmpty() && !before.ids().equals(now.ids())) {
                LOG.info("group={} voters={} previous={}", context.name(), now.ids(), before.ids());
                // If the log lost its end, it must not go back to voters that this node could outvote alone.
                storage.requestSnapshot();
            }
        }

        @Override
        public void excluded(String why) {
            state.excluded(why);
        }

        @Override
        public void stalled(String why) {
            state.stalled(why);
        }

        @Override
        public void collected(Tally tally) {
            votes.collected(tally);
        }

        @Override
        public void readable(long token) {
            reads.readable(token);
        }

        @Override
        public boolean leavesOut(Collection<MemberId> members) {
            return crashReports.leavesOut(members);
        }

        @Override
        public long logBudgetBytes() {
            return MemoryShare.LOG.of(context.memory().bytes());
        }

        @Override
        public long responseTimeoutNanos(MemberId peer) {
            return ResponseTimeout.of(
                    peers.find(peer), context.settings().timing().responseNanos());
        }

        @Override
        public void includes(MemberId member) {
            crashReports.includes(member);
        }

        @Override
        public void bypassed(List<MemberId> members) {
            LOG.info(
                    "group={} view={} bypassed={}", context.name(), state.view().number(), members);
            votes.resubmit();
        }

        @Override
        public void complain(MemberId peer, String why) {
            detector.complain(peer, why, context.now());
        }

        @Override
        public void wakeUp() {
            context.wakeUp();
        }

        @Override
        public Path createTempDirectory() throws IOException {
            return context.environment().dataDirectory().createTempDirectory();
        }

        @Override
        public Optional<RecordLog> openLog(ResolvedStack on, Protocol machine, boolean continues) {
            return storage.open(on.factory(), on.settings(), machine, continues).map(RecordLog.class::cast);
        }

        @Override
        public void tally(Slab slab, int offset, int length, long index) {
            votes.tallied(new ByteReader(slab, offset, length), index);
        }

        @Override
        public void stack(ByteReader payload, Member origin, long index) {
            stackChange.entry(payload, origin, index);
        }

        @Override
        public void levelsRaised() {
            modelUpdates.postponeRemoved();
            upgrade.levelsRaised();
        }

        @Override
        public boolean postpone(String model, Throwable failure) {
            return modelUpdates.postpone(model, failure);
        }

        @Override
        public ChannelHandler handler(TransportAddress own) {
            return new MemberChannelHandler(LocalMember.this, owner, own);
        }

        @Override
        public void endCycle() {
            context.guarded("the end of a burst", dutyCycle::end);
        }

        @Override
        public void threadChanged() {
            dutyCycle.rearm();
        }

        @Override
        public void onLastRound() {
            sponsor.close();
        }

        @Override
        public void onlyCopiesRemain() {
            forcedChange.continueWithRemainingCopies();
        }
    }
}
