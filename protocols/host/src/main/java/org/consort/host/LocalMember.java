package org.consort.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.host.epochs.Epochs;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.metrics.PauseMeter;
import org.consort.host.models.StateMachines;
import org.consort.host.network.MemberExecutor;
import org.consort.host.network.NetworkPath;
import org.consort.host.network.ReplaceableChannel;
import org.consort.host.network.TransportAddress;
import org.consort.host.peers.FailureDetector;
import org.consort.host.peers.FrameSender;
import org.consort.host.peers.Peers;
import org.consort.host.runtime.TimerQueue;
import org.consort.host.storage.DivergenceLog;
import org.consort.host.submission.SubmissionQueue;
import org.consort.host.wire.FrameKind;
import org.consort.spi.ByteWriter;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's member of a group: one incarnation, from the opening of its channel to its end. It looks for the group, is a member once, and
 * ends. It holds the parts together, and each part has one job. Everything runs on the thread of its {@link
 * org.consort.host.network.MemberExecutor}, except {@link #submit}, {@link #execute} and {@link #guarded}.
 */
final class LocalMember {

    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

    /** The phase that a member is in. */
    enum Phase {
        /** Looking for the group, or receiving its state. */
        JOINING,
        /** In the view. */
        MEMBER,
        /** Over. */
        OVER
    }

    /** How a member ended. */
    enum End {
        /** The user asked to leave. */
        LEFT,
        /** A view was formed without it. */
        EXCLUDED,
        /** It yielded to another line. */
        DIVERGED,
        /** It could not become a member under this incarnation. */
        RENEWED,
        /** Its state can't be trusted, or it blocks the other members. */
        FAILED,
        /** A model ejected it, so that it starts again with the group's state. */
        EJECTED,
        /** The group runs on another transport. */
        MOVED
    }

    final GroupContext host;
    final MemberExecutor executor;
    final NetworkPaths paths;
    final MemberId self;
    final SubmissionQueue submissions;
    final FailureDetector detector;
    final Peers peers;
    final FrameSender sender;
    final Epochs epochs;
    final Suspicions suspicions;
    final Heartbeats heartbeats;
    final LogApplier applier;
    final VoteAnswers votes;
    final TimerQueue timers = new TimerQueue();
    final Backpressure backpressure;
    final PartitionMerge merge;
    final DivergenceLog divergence;
    final Sponsor sponsor;
    final Joiner joiner;
    final GracefulLeave leave;
    final Ejection ejection;
    final StackChange stackChange;
    final ForcedStackChange forcedChange = new ForcedStackChange(this);
    final RemainingCopies remainingCopies;
    final LogStorage storage;
    final CrashReports crashReports;
    final MissingMembers missing;
    final GroupRecovery recovery;
    final TransportRedirect redirect;
    final LinearizableReads reads;
    final PauseMeter pauses;
    final OrderingWatchdog orderingWatchdog;
    final EpochCleanup cleanup = new EpochCleanup(this);
    final MemberStatistics statistics = new MemberStatistics(this);
    final Membership membership;
    final ModelBundleUpdates modelUpdates = new ModelBundleUpdates(this);
    final ProtocolBundleUpdate protocolUpdate = new ProtocolBundleUpdate(this);
    final TransportBundleUpdate transportUpdate = new TransportBundleUpdate(this);
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    final DutyCycle dutyCycle;
    private final Settings settings;
    private volatile Phase phase = Phase.JOINING;
    private boolean modelsUsed;

    LocalMember(GroupContext host, NetworkPath path, MemberId self, Collection<String> learned) {
        this.host = host;
        this.executor =
                new MemberExecutor(path.channel.thread(), task -> guarded("a task on the group's thread", task));
        this.self = self;
        this.settings =
                new Settings("group " + host.asked().name(), host.asked().settings());
        HostSettings.Timing timing = host.settings().timing();
        long tickNanos = Math.max(1, Math.min(timing.heartbeatNanos(), timing.joinRetryNanos()) / 2);
        this.submissions = submissionQueue(host.settings().bounds());
        this.detector = new FailureDetector(timing.suspicionNanos(), tickNanos, now(), this::suspicion);
        this.peers = new Peers(path, self, timing.suspicionNanos(), detector);
        this.paths = new NetworkPaths(this, path);
        this.sender = new FrameSender(peers, timing.suspicionNanos());
        this.pauses = new PauseMeter(name(), host.counters().pauses()::add);
        this.orderingWatchdog = new OrderingWatchdog(this);
        this.membership = new Membership(this, settings);
        this.storage = new LogStorage(this);
        this.missing = new MissingMembers(this);
        this.crashReports = new CrashReports(this);
        this.recovery = new GroupRecovery(this);
        this.redirect = new TransportRedirect(this);
        this.epochs = new Epochs(self, membership);
        this.suspicions = new Suspicions(this);
        this.heartbeats = new Heartbeats(this);
        this.applier = new LogApplier(self, submissions, host, makeModels(), membership);
        this.votes = new VoteAnswers(this);
        this.backpressure = new Backpressure(this);
        this.merge = new PartitionMerge(this);
        this.remainingCopies = new RemainingCopies(this);
        this.divergence = new DivergenceLog(
                name(), host.environment().dataDirectory(), host.executors().records());
        this.sponsor = new Sponsor(this);
        this.joiner = new Joiner(this, learned);
        this.leave = new GracefulLeave(this);
        this.ejection = new Ejection(this);
        this.stackChange = new StackChange(this);
        this.reads = new LinearizableReads(this, timing.readNanos());
        this.dutyCycle = new DutyCycle(this, tickNanos);
    }

    private SubmissionQueue submissionQueue(HostSettings.Bounds bounds) {
        return new SubmissionQueue(
                bounds.submissionBytes(),
                bounds.messageBytes(),
                "this node is not in the group yet",
                this::wake,
                host.executors().callbacks().waitCheck());
    }

    // ---- what the parts ask for

    String name() {
        return host.asked().name();
    }

    long now() {
        return executor.nowNanos();
    }

    Phase phase() {
        return phase;
    }

    View view() {
        return applier.view().orElseThrow();
    }

    /** Completes when this member has ended and its machines have stopped. */
    CompletableFuture<Void> over() {
        return over;
    }

    /** Called when the first view with this member is installed. */
    void becomesMember() {
        phase = Phase.MEMBER;
    }

    private void suspicion(MemberId member, boolean suspected, String why) {
        suspicions.changed(member, suspected, why);
    }

    Protocol protocol() {
        return epochs.protocol().orElseThrow();
    }

    List<String> modelNames() {
        return host.group().models().names();
    }

    /** Names and wire versions of the models here, in the form of {@link org.consort.host.wire.ModuleVersion}. */
    List<String> modelVersions() {
        return host.group().models().versions();
    }

    /** Names and wire versions of the protocols here. */
    List<String> protocolVersions() {
        return host.modules().protocolTypes().stream()
                .flatMap(type -> host.modules().protocol(type).stream())
                .map(factory -> new org.consort.host.wire.ModuleVersion(factory.type(), factory.wire()).toString())
                .toList();
    }

    /** This member's ordinal in the view. */
    int ordinal() {
        View view = view();
        return view.members().get(view.rankOf(self)).ordinal();
    }

    String addressOf(Member member) {
        return member.addresses().getOrDefault(paths.main().transport, "");
    }

    /** The addresses of a member. */
    static List<TransportAddress> addressesOf(Member member) {
        return member.addresses().entrySet().stream()
                .map(each -> new TransportAddress(each.getKey(), each.getValue()))
                .toList();
    }

    /** Names of the nodes that may have the group's state if this one ends: the other members, and those left out that may be alive. */
    Set<String> otherNames() {
        Set<String> names = new TreeSet<>();
        view().members().forEach(member -> names.add(member.name()));
        names.addAll(missing.names());
        names.remove(self.name());
        return names;
    }

    /** The addresses of the view's members. */
    List<String> memberAddresses() {
        return applier.view()
                .map(v -> v.members().stream()
                        .flatMap(m -> addressesOf(m).stream())
                        .map(TransportAddress::toString)
                        .toList())
                .orElse(List.of());
    }

    /** Submits from any thread. */
    CompletableFuture<Outcome<ByteBuffer>> submit(int kind, int target, ByteBuffer payload, Delivery level) {
        return submissions.submit(kind, target, payload, level);
    }

    /** Runs a task on the group's thread, unless this member has ended by then. Any thread. */
    void execute(Runnable task) {
        if (phase == Phase.OVER) {
            return;
        }
        try {
            executor.execute(() -> {
                if (phase != Phase.OVER) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("group={} a task came after the transport was closed, so this member ends", name(), e);
        }
    }

    /** Runs a task. If it throws, this member fails and logs an error, and the thread continues. */
    void guarded(String what, Runnable task) {
        try {
            task.run();
        } catch (Exception | Error e) {
            LOG.error("CONSORT-H104 group={} member={} {} failed", name(), self, what, e);
            if (executor.isCurrent()) {
                finish(End.FAILED, what + " failed: " + e);
            }
        }
    }

    private void wake() {
        executor.wake();
    }

    /** The channel without which this member is paused, if it runs on one that can be replaced. */
    Optional<ReplaceableChannel> replaceableChannel() {
        return executor.channel();
    }

    /** Ends a duty cycle where no channel does so. */
    void turn() {
        guarded("the end of a burst", dutyCycle::end);
    }

    /** Reports why the node is not in the group yet. */
    void explain(String why) {
        host.group().state(Group.State.JOINING, why);
    }

    private StateMachines makeModels() {
        return host.group().models().machines(modelUpdates::context);
    }

    /** Whether something may have been restored into the models. A new group must not begin with that. */
    boolean hasUsedModels() {
        return modelsUsed;
    }

    /** Makes sure that the models have new machines, into which nothing was restored yet. */
    void renewModels() {
        if (modelsUsed) {
            timers.clear();
            applier.replaceModels(this::makeModels);
        }
        modelsUsed = true;
    }

    /** Announces to the members that this one will be silent on purpose, for at most {@code mostNanos}. */
    void announcePause(long mostNanos) {
        if (!transportUpdate.isGoing()) {
            // The others already expect this member to be away for longer.
            sender.toMembers(FrameKind.PAUSE, new ByteWriter().putLong(mostNanos), now());
        }
    }

    /** Accepts submissions again, unless something else forbids it. */
    void reopen() {
        if (phase == Phase.MEMBER && !isLeaving()) {
            submissions.open();
        }
    }

    // ---- the end

    /** Ends this member: answers open requests, closes everything, and leaves it to the group to start the next incarnation. */
    void finish(End asked, String because) {
        if (phase == Phase.OVER) {
            return;
        }
        End end = asked == End.EXCLUDED ? excluded() : asked;
        String why = end == End.EJECTED ? ejection.why() : because;
        long now = now();
        boolean restoring = joiner.isRestoring() || recovery.isRestoring();
        List<String> addresses = new ArrayList<>(peers.addresses());
        addresses.addAll(end == End.MOVED ? joiner.addresses() : List.of());
        // On another thread, it can't be sure: the group's thread may enter a view at this moment.
        if (phase == Phase.JOINING && !recovery.hasLog() && executor.isCurrent()) {
            crashReports.announceGivingUp();
        }
        boolean hasLeft = phase == Phase.MEMBER && leaves(end, why);
        phase = Phase.OVER;
        LOG.info("group={} member={} ends={} why=\"{}\"", name(), self, end, why);
        host.executors().callbacks().execute(submissions.close(why));
        closeParts(why);
        closeDivergenceLog(end);
        crashReports.close(hasLeft);
        paths.close();
        StateMachines models = applier.models();
        Runnable last = () -> {
            try {
                models.stop();
                modelUpdates.close();
            } catch (Exception | Error e) {
                LOG.error("CONSORT-H105 group={} member={} a model can't stop", name(), self, e);
            } finally {
                host.group().ended(end, why, addresses, now);
                over.complete(null);
            }
        };
        if (restoring) {
            // The machines of the next incarnation are created when nothing works on these any more.
            host.executors().transfer().execute(last);
        } else {
            last.run();
        }
    }

    /**
     * Tells the others that this member ends, unless they know, and remembers who they are. Returns true if this member has left the group, and nobody
     * waits for it.
     */
    private boolean leaves(End end, String why) {
        if (end == End.FAILED) {
            statistics.tellFailure(why);
        }
        boolean agreed = membership.excluded().isPresent() || view().size() == 1;
        crashReports.announceEnd(agreed);
        if (end == End.LEFT && agreed) {
            return true;
        }
        if (host.group().notes.others().isEmpty()) {
            host.group().notes.wasWith(otherNames());
        }
        return false;
    }

    private void closeParts(String why) {
        joiner.close();
        sponsor.close();
        stackChange.giveUp(why);
        reads.close(why);
        forcedChange.close();
        dutyCycle.close();
        epochs.close();
        recovery.close();
        storage.close();
        protocolUpdate.close();
        transportUpdate.close();
    }

    /** Whether the group's state is in memory, and no other member in reach has it. */
    boolean hasLastCopy() {
        return !storage.isDurable()
                && applier.lineage().entries() > 0
                && (isAlone() || host.group().state() == Group.State.BLOCKED);
    }

    /** Whether this member is about to leave, by itself or because a model has ejected it. */
    boolean isLeaving() {
        return leave.isUnderWay() || ejection.isUnderWay();
    }

    private End excluded() {
        if (leave.isUnderWay()) {
            return End.LEFT;
        }
        return ejection.isUnderWay() ? End.EJECTED : End.EXCLUDED;
    }

    private boolean isAlone() {
        return applier.view().filter(view -> view.size() == 1).isPresent();
    }

    private void closeDivergenceLog(End end) {
        if (end == End.DIVERGED) {
            host.counters().add(Count.DIVERGENCES);
            if (!divergence.keep((file, entries) -> host.group().diverged(file, entries))) {
                saveState();
            }
        } else if (end == End.LEFT && !divergence.isPinned() && !isAlone()) {
            // The others have it all.
            divergence.drop();
        } else {
            divergence.keep(
                    (file, entries) -> LOG.info("group={} divergence={} entries={} kept", name(), file, entries));
        }
    }

    /** Saves everything that this member has, since no file holds the entries that only its side of the partition ordered. */
    private void saveState() {
        Optional<View> view = applier.view();
        if (view.isEmpty() || modelUpdates.why().isPresent()) {
            LOG.error("CONSORT-H205 group={} the state of this side of the partition can't be saved", name());
            return;
        }
        Path file = divergence.stateFile(view.get());
        long entries = applier.lastIndex();
        GroupSnapshot snapshot = membership.snapshot();
        host.executors().transfer().execute(() -> {
            try {
                snapshot.writeTo(file);
                host.group().diverged(file, entries);
            } catch (IOException | RuntimeException | Error e) {
                LOG.error(
                        "CONSORT-H205 group={} the state of this side of the partition can't be saved in {}",
                        name(),
                        file,
                        e);
            }
        });
    }

    void describe(Map<String, String> into) {
        into.put("inbox.bytes", String.valueOf(submissions.usedBytes()));
        into.put("inbox.entries", String.valueOf(submissions.waitingEntries()));
        into.put("inbox.busy", String.valueOf(submissions.busyCount()));
        into.put("inbox.waits.ms", String.valueOf(submissions.waitsNanos() / 1_000_000));
        into.put("thread.silent.ms", String.valueOf((now() - dutyCycle.tickedNanos()) / 1_000_000));
        into.put("epochs.retired", String.valueOf(epochs.retired()));
        into.put("wire.protocols", String.join(" ", protocolVersions()));
        into.put("wire.models", String.join(" ", modelVersions()));
        into.put("transfers.serving", String.valueOf(sponsor.transfers()));
        storage.describe(into);
        statistics.describe(into);
    }
}
