package org.consort.host.member;

import java.util.Collection;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.host.admission.copies.CrashReports;
import org.consort.host.admission.copies.LastViewReader;
import org.consort.host.admission.copies.OwnCrashReport;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.join.AdmissionPolicy;
import org.consort.host.admission.join.Joiner;
import org.consort.host.admission.join.LogRetention;
import org.consort.host.admission.join.Sponsor;
import org.consort.host.admission.merge.PartitionMerge;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.base.metrics.PauseMeter;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.change.stack.ForcedStackChange;
import org.consort.host.change.stack.StackChange;
import org.consort.host.change.update.ModelBundleUpdates;
import org.consort.host.change.update.ProtocolBundleUpdate;
import org.consort.host.change.update.RollingUpgrade;
import org.consort.host.change.update.TransportBundleUpdate;
import org.consort.host.direct.DirectMessages;
import org.consort.host.durable.backup.BackupRestore;
import org.consort.host.durable.recovery.GroupRecovery;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.EpochListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.membership.Heartbeats;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.ProtocolDriver;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.ordering.Backpressure;
import org.consort.host.kernel.ordering.LinearizableReads;
import org.consort.host.kernel.ordering.OrderingWatchdog;
import org.consort.host.kernel.ordering.VoteAnswers;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.peers.ResponseTimeout;
import org.consort.host.kernel.peers.SilenceDetector;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.state.MissingMembers;
import org.consort.host.kernel.submission.SubmissionPacer;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.host.retained.RetainedState;

/**
 * Creates and wires the components (parts) that a member needs in more than one {@link Role}, from the bottom up. A
 * part calls only parts that were created before it. The few calls in the other direction are at the end of this file,
 * and in {@link Calls}. Only the classes that run the member have access to all parts.
 */
final class Parts {

    /** Combines the callback interfaces through which lower-level components call the member. */
    interface Calls
            extends MemberContext.Lifecycle,
                    EpochListener,
                    LogApplier.HostEntries,
                    NetworkPaths.Owner,
                    RemainingCopies.Listener {}

    final long tickNanos;
    final MemberContext context;
    final SubmissionQueue submissions;
    final SubmissionPacer pacer;
    final SilenceDetector silence;
    final Peers peers;
    final NetworkPaths paths;
    final FrameSender sender;
    final FailureDetector detector;
    final LogApplier applier;
    final LogStorage storage;
    final Epochs epochs;
    final ProtocolDriver driver;
    final GroupState state;
    final RetainedState retained;
    final PauseMeter pauses;
    final LinearizableReads reads;
    final VoteAnswers votes;
    final Backpressure backpressure;
    final OrderingWatchdog orderingWatchdog;
    final MemberModels models;
    final DirectMessages direct;
    final GroupSearch search;
    final Membership membership;
    final Heartbeats heartbeats;
    final LastViewReader lastView;
    final OwnCrashReport ownReport;
    final CrashReports crashReports;
    final Replicas replicas;
    final GroupRecovery recovery;
    final RemainingCopies remainingCopies;
    final Joiner joiner;
    final AdmissionPolicy admission;
    final LogRetention retention;
    final Sponsor sponsor;
    final PartitionMerge merge;
    final StackChange stackChange;
    final ForcedStackChange forcedChange;
    final ModelBundleUpdates modelUpdates;
    final RollingUpgrade upgrade;
    final TransportBundleUpdate transportUpdate;
    final ProtocolBundleUpdate protocolUpdate;
    final EpochCleanup cleanup;
    final Ejection ejection;
    final MemberStatistics statistics;
    final MemberLogs logs;
    final StatusReporter reporter;

    /** @param learned the addresses at which earlier incarnations have found the group */
    Parts(GroupContext groupContext, MemberOwner owner, NetworkPath path, Collection<String> learned, Calls upcalls) {
        retained = owner.retained();
        HostSettings.Timing timing = groupContext.settings().timing();
        HostSettings.Bounds bounds = groupContext.settings().bounds();
        tickNanos = Math.max(1, Math.min(timing.heartbeatNanos(), timing.joinRetryNanos()) / 2);

        // Creates the components for the member itself and its links.
        context = new MemberContext(groupContext, groupContext.status().self(), path, upcalls);
        submissions = new SubmissionQueue(
                bounds.submissions().bytes(groupContext.memory()),
                bounds.messageBytes(),
                "this node is not in the group yet",
                context.executor()::wake,
                groupContext.executors().callbacks().waitCheck());
        silence = new SilenceDetector(timing.suspicionNanos(), tickNanos, this::suspicionChanged);
        peers = new Peers(path, context.self(), timing.suspicionNanos(), silence);
        paths = new NetworkPaths(context, peers, upcalls, path);
        sender = new FrameSender(peers, timing.suspicionNanos());
        direct = new DirectMessages(context, peers, sender, owner.receivers());
        detector = new FailureDetector(context, peers, sender, silence);

        // Creates the components for the log, and for the protocols that order it.
        applier = new LogApplier(context.self(), submissions, groupContext, upcalls);
        storage = new LogStorage(context, this::epochStored);
        epochs = new Epochs(context.self(), upcalls, context.guard());
        pacer = new SubmissionPacer(3 * timing.heartbeatNanos());
        driver = new ProtocolDriver(context, epochs, peers, detector, submissions, pacer);
        state = new GroupState(
                context, applier, epochs, paths, storage, new MissingMembers(peers), this::updatingModel);
        pauses = new PauseMeter(context.name(), context.status()::resumed);
        reads = new LinearizableReads(context, state, epochs, submissions);
        votes = new VoteAnswers(context, state, epochs, submissions);
        backpressure = new Backpressure(context, peers, sender, submissions, pacer);
        orderingWatchdog =
                new OrderingWatchdog(context, state, peers, submissions, backpressure, pauses, this::orderingStopped);
        models = new MemberModels(context, owner.group(), owner.models(), applier, submissions, reads, votes);

        // Creates the components for membership, joining and recovery.
        search = new GroupSearch(context, peers, paths, owner.seeds(), learned);
        membership = new Membership(context, state, applier, epochs, driver, peers, submissions);
        heartbeats = new Heartbeats(context, state, peers, sender, detector, storage);
        lastView = new LastViewReader(context, storage.disk(), search::addCandidate);
        ownReport = new OwnCrashReport(context, state, retained, peers, storage.disk());
        crashReports = new CrashReports(context, state, retained, peers, sender, epochs, ownReport);
        PeerLinks peerLinks = new PeerLinks(peers, sender);
        TransportRedirect redirect = new TransportRedirect(context, state, this::hasSponsor);
        admission = new AdmissionPolicy(context, state, peerLinks);
        replicas = new Replicas(context, state, membership, models, peerLinks, admission::refusal);
        recovery = new GroupRecovery(
                context,
                state,
                retained,
                membership,
                models,
                storage,
                peerLinks,
                replicas,
                redirect,
                owner.pendingOverwrites());
        remainingCopies = new RemainingCopies(context, state, retained, peerLinks, upcalls);
        BackupRestore backup = new BackupRestore(context, state, membership, models, owner.isProtocolNamed());
        joiner = new Joiner(
                context,
                state,
                retained,
                membership,
                models,
                peerLinks,
                search,
                recovery,
                lastView,
                ownReport,
                redirect,
                backup,
                owner.rescue());
        retention = new LogRetention(context, state, peerLinks);
        sponsor = new Sponsor(
                context,
                state,
                peerLinks,
                retention,
                admission,
                joiner,
                replicas,
                crashReports,
                ownReport,
                remainingCopies);
        merge = new PartitionMerge(context, state, retained, heartbeats::ownSide);

        // Creates the components that change the protocol stack and update its bundles.
        stackChange = new StackChange(
                context,
                state,
                membership,
                epochs,
                storage,
                paths,
                submissions,
                orderingWatchdog,
                pauses,
                silence,
                ownReport::requireReporter);
        forcedChange = new ForcedStackChange(
                context,
                state,
                membership,
                peers,
                sender,
                stackChange,
                recovery,
                joiner,
                orderingWatchdog,
                remainingCopies);
        upgrade = new RollingUpgrade(context, state, models, submissions);
        modelUpdates = new ModelBundleUpdates(context, state, models, submissions, upgrade);
        transportUpdate = new TransportBundleUpdate(context, state, membership, peers, sender, detector);
        protocolUpdate = new ProtocolBundleUpdate(context, state, membership, epochs, stackChange, transportUpdate);
        cleanup = new EpochCleanup(context, epochs, peers, paths, storage, protocolUpdate);

        // Creates the components for ejecting members and for reporting.
        ejection = new Ejection(context, state, peers, submissions, sponsor, votes);
        ResponseTimeout response = new ResponseTimeout(timing.responseNanos(), timing.suspicionNanos());
        statistics = new MemberStatistics(context, state, peers, sender, detector, silence, response, epochs);
        logs = new MemberLogs(context, state, peers, storage, heartbeats);
        reporter = new StatusReporter(context, state, logs, orderingWatchdog, this::stallAdvice);

        submissions.timed(context::now, groupContext.counters().latencies()::add);
        submissions.budget(
                groupContext.memory()::messageBytes,
                groupContext.memory()::outgoingBytes,
                groupContext.memory()::futuresBytes);
        subscribe();
    }

    /**
     * Subscribes the parts to membership changes. The order matters: the reporter notifies users of a change, so it
     * comes after every part that they may use in response.
     */
    private void subscribe() {
        membership.subscribe(recovery, retention);
        membership.subscribe(sponsor, statistics, admission, ownReport, crashReports);
        membership.subscribe(cleanup, driver, reads, merge, votes);
        membership.subscribe(direct, upgrade, logs, reporter, stackChange, heartbeats, protocolUpdate);
    }

    // ---- calls from lower-level components to higher-level ones

    private void suspicionChanged(MemberId member, boolean suspected, String why) {
        detector.changed(member, suspected, why);
    }

    private void epochStored() {
        heartbeats.sendNow();
    }

    private void orderingStopped(String why) {
        stackChange.giveUp(why);
    }

    private Optional<String> updatingModel() {
        return modelUpdates.updating();
    }

    /**
     * Returns advice for the operator on a stall, to be appended to its reason, or an empty string if there is none.
     */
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
        ForceAdvice force = new ForceAdvice(context.name(), state.namedStack());
        return ". " + crashReports.missingReports()
                + force.text(remainingCopies.withoutFiles(), remainingCopies.unheard());
    }

    private boolean hasSponsor() {
        return joiner.receiver().isPresent();
    }
}
