package org.consort.host;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.DirectMessage;
import org.consort.Force;
import org.consort.Group;
import org.consort.Group.State;
import org.consort.GroupAdmin;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.GroupSpi;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.SecurityStatus;
import org.consort.StackChangeResult;
import org.consort.Statistics;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.admission.policy.MemberEnd.Request;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.CrossThreadHandler;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.security.SecuritySettings;
import org.consort.host.base.wire.Entries;
import org.consort.host.calls.NonBlockingGroup;
import org.consort.host.calls.RefusalLog;
import org.consort.host.calls.RefusalPolicy;
import org.consort.host.calls.WaitForRoom;
import org.consort.host.calls.WaitingApis;
import org.consort.host.change.update.BundleUpdates;
import org.consort.host.direct.DirectMessages;
import org.consort.host.direct.GroupMessenger;
import org.consort.host.durable.backup.LiveBackup;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.durable.backup.StateSaver;
import org.consort.host.durable.recovery.PendingOverwrites;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.GroupStatus;
import org.consort.host.kernel.context.RejoinBackoff;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.member.LocalMember;
import org.consort.host.member.MemberChannelHandler;
import org.consort.host.retained.RetainedState;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.Settings;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The implementation of the {@link Group} that applications hold. It creates a {@code LocalMember} for each incarnation
 * of this node's member, forwards the application's calls to the current one, and rejoins or leaves when that member
 * ends. It owns everything that outlives an incarnation, such as the model APIs and the retained state. Applications
 * may call it from any thread; the member calls it from the group's thread.
 */
final class HostedGroup
        implements Group, GroupAdmin, GroupSpi, LocalMember.Owner, GroupMessenger.Owner, NonBlockingGroup.Calls {

    private static final Logger LOG = PlainTextLogger.of(HostedGroup.class);

    private static final String ENDED = "this node's member has ended";

    private static final long USUAL_REPLACE_NANOS = 10_000_000_000L;

    private static final long RETRY_NANOS = 100_000_000L;

    /**
     * How long the pending rescue files are awaited. It is shorter than the wait of a closing node, so that if one
     * model hangs, the state of the other models is still handed over in time.
     */
    private static final long RESCUE_NANOS = ConsortNode.SAVE_NANOS * 9 / 10;

    /** The room that a saved state needs in addition to the state of the models. */
    private static final long SAVE_OVERHEAD_BYTES = 1 << 16;

    private final GroupContext groupContext;
    private final GroupStatus status;
    private final RetainedState retained;
    private final PendingOverwrites pendingOverwrites = new PendingOverwrites();
    private final StateRescue rescue;
    private final GroupModels models;
    private final RejoinBackoff ejections;
    private final BundleUpdates updates;
    private final SecurityRefresher securityRefresher;

    private final boolean isProtocolNamed;
    private final Consumer<HostedGroup> whenLeft;

    private final CompletableFuture<Void> left;
    /**
     * Completes when this node has left the group and closed its files. Unlike {@link #left}, it does not depend on the
     * callback thread.
     */
    private final CompletableFuture<Void> filesClosed = new CompletableFuture<>();

    private final LeaveGrace grace;
    private final ModelDeparture departure = new ModelDeparture();

    private final Map<String, Consumer<DirectMessage>> receivers = new ConcurrentHashMap<>();
    private final Map<Condition.Kind, Condition> containerConditions = new ConcurrentHashMap<>();
    private final RefusalLog refusalLog;
    private final RefusalPolicy refusals;
    private final WaitingApis waitingApis;
    private final Messenger defaultSubject;
    private final Group nonBlocking = new NonBlockingGroup(this, this);
    private volatile @Nullable LocalMember local;

    private final StackRequests stackRequests =
            new StackRequests(this::stateDetail, task -> callbacks().execute(task), this::future);

    private final Liveness liveness;
    private volatile Registration watchdog = () -> {};
    private volatile boolean isAskedToLeave;
    private volatile HangDetector hangs;
    private final AtomicReference<Request> request = new AtomicReference<>(Request.NONE);
    private volatile List<String> seeds;
    private volatile CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);

    /** The progress of saving the state at a stop. The futures complete only when this node has left. */
    private final StateSaver.Progress saving =
            new StateSaver.Progress(new CompletableFuture<>(), new CompletableFuture<>());

    /**
     * Creates a group that does nothing until {@link #begin}.
     *
     * @param factories the models that the group starts with
     * @param isProtocolNamed see {@link #isProtocolNamed}
     * @throws IllegalArgumentException if a model refuses its settings
     */
    HostedGroup(
            GroupContext groupContext,
            List<ModelFactory> factories,
            boolean isProtocolNamed,
            Consumer<HostedGroup> whenLeft) {
        this.isProtocolNamed = isProtocolNamed;
        this.groupContext = groupContext;
        this.status = groupContext.status();
        this.rescue = new StateRescue(groupContext);
        this.retained = new RetainedState(groupContext, rescue::saveRetained);
        this.whenLeft = whenLeft;
        this.securityRefresher = new SecurityRefresher(name(), groupContext.security(), groupContext.environment());
        this.hangs = new HangDetector(name(), groupContext.settings().timing().suspicionNanos());
        this.liveness = new Liveness(name(), new CurrentMember(), new HeapSensor()::hasFilledAgain);
        this.ejections = groupContext.settings().rejoinBackoff();
        this.left = callbacks().future();
        this.grace = new LeaveGrace(
                name(),
                groupContext.environment(),
                Duration.ofNanos(groupContext.settings().timing().leaveGraceNanos()));
        this.seeds = groupContext.requestedSettings().seeds();
        this.refusalLog = new RefusalLog(name(), groupContext.counters(), groupContext.environment()::nanoTime);
        this.refusals = groupContext.environment().mayBlockCallers()
                ? new WaitForRoom(groupContext.settings().timing().submissionWaitNanos(), this::isLeaving, refusalLog)
                : RefusalPolicy.NON_BLOCKING;
        this.waitingApis = new WaitingApis(refusals, api -> models().apis().containsValue(api));
        this.defaultSubject = new GroupMessenger(this, DEFAULT_SUBJECT, refusals);
        try {
            this.models = GroupModels.of(
                    factories,
                    new Settings(
                            "group " + name(), groupContext.requestedSettings().settings()),
                    this,
                    groupContext.modules());
            retained.resume();
        } catch (RuntimeException e) {
            groupContext.executors().close();
            throw e;
        }
        this.updates = new BundleUpdates(groupContext, models, retained, () -> local().map(LocalMember::updates));
    }

    /** Starts joining the group, with the first incarnation of this node's member. */
    void begin() {
        rescue.list();
        securityRefresher.start();
        watchdog = groupContext.environment().watch(HangDetector.INTERVAL_NANOS, this::checkThreads);
        if (JoinReminder.isNeeded()) {
            new JoinReminder(this, groupContext.environment(), System.err).begin();
        }
        openMember(List.of());
    }

    private void checkThreads() {
        liveness.check();
        securityRefresher.check();
        // The detector is read first, so that a member is never sampled with the detector of its successor.
        HangDetector detector = hangs;
        LocalMember member = local;
        if (member != null) {
            detector.check(member.context().guard(), member::threadStack, member::abandonThread);
        }
    }

    /** The member as {@link Liveness} sees it. */
    private final class CurrentMember implements Liveness.Subject {

        @Override
        public boolean isSilent() {
            LocalMember member = local;
            var timing = groupContext.settings().timing();
            // The thread also rests while its transport's bundle is replaced. The checks outlast the usual limit for
            // that.
            long limitNanos = Math.max(timing.suspicionNanos(), timing.replaceNanos() - USUAL_REPLACE_NANOS);
            return member != null && member.threadSilence().toNanos() > limitNanos;
        }

        @Override
        public boolean shouldRead() {
            return status.hasJoined() && state() != State.BLOCKED && !isAskedToLeave;
        }

        @Override
        public boolean isOldestInMemory() {
            return local().filter(LocalMember::hasStateInMemory).isPresent()
                    && status.view()
                            .filter(view -> view.oldest().id().equals(self()))
                            .isPresent();
        }

        @Override
        public void resumeTasks() {
            groupContext.environment().resumeTasks();
        }

        @Override
        public CompletableFuture<?> read() {
            return tryReadPoint();
        }
    }

    /** Returns the identity of a node's next member. Its incarnation number is greater than {@code after}. */
    static MemberId nextIdentity(String node, long after, Environment environment) {
        // If the clock was set back and the disk is full, this node has no record of its latest incarnation numbers.
        // The random offset keeps it from reusing one of them.
        long drawn = environment.timeBasedId();
        long random = drawn & 0xffff;
        return new MemberId(node, Math.max(after + 1 + random, drawn));
    }

    private void openMember(Collection<String> learned) {
        if (request() != Request.NONE) {
            end("left before joining");
            return;
        }
        if (updates.delayStart(seeds, () -> openMember(learned))) {
            return;
        }
        String on = status.transport();
        try {
            Transport over = groupContext.modules().transport(on);
            TransportAddress own = new TransportAddress(on, over.address());
            over.open(
                    groupContext.channelRequest(self()),
                    new CrossThreadHandler(new MemberChannelHandler(groupContext, this, own, learned)));
            updates.channelOpened(on);
        } catch (RuntimeException | LinkageError e) {
            updates.channelFailed(on, e);
            Transport open = groupContext.modules().openTransports().get(on);
            if (open == null || groupContext.security().refusal(on, open).isPresent()) {
                status.setTransport(groupContext.requestedSettings().transport());
            }
            // The usual cause is that the channel of the previous incarnation is not completely closed yet, so this is
            // retried.
            status.state(State.JOINING, "the transport can't open a channel: " + e.getMessage() + "; trying again");
            LOG.info("group={} member={} can't open a channel, retrying: {}", name(), self(), e.toString());
            groupContext.environment().after(RETRY_NANOS, () -> openMember(learned));
        }
    }

    // ---- calls from the current member

    @Override
    public Group group() {
        return this;
    }

    @Override
    public RetainedState retained() {
        return retained;
    }

    @Override
    public PendingOverwrites pendingOverwrites() {
        return pendingOverwrites;
    }

    @Override
    public void memberCreated(LocalMember begun) {
        local = begun;
        if (request() != Request.NONE) {
            begun.leave();
        } else {
            updates.endIfModuleMissing(begun.context());
        }
    }

    @Override
    public void ended(End end, String why, List<String> learned, long nowNanos) {
        status.ended(nowNanos);
        local = null;
        if (hangs.hang().isPresent()) {
            status.state(State.JOINING, why);
        }
        hangs = new HangDetector(name(), groupContext.settings().timing().suspicionNanos());
        stackRequests.giveUp(why);
        switch (end) {
            case LEFT -> end(why);
            case FAILED -> end(why + ". This node stays out of the group until it is restarted, or joins again");
            case EXCLUDED -> {
                groupContext.exclusions().recordFailure(self().name(), nowNanos);
                rejoin(why, learned, 0);
            }
            case DIVERGED, MUST_REJOIN, MOVED -> rejoin(why, learned, 0);
            case EJECTED, PROTOCOL_FAILED -> {
                ejections.recordFailure(self().name(), nowNanos);
                rejoin(why, learned, ejections.waitNanos(self().name(), nowNanos));
            }
        }
    }

    private void rejoin(String why, List<String> learned, long waitNanos) {
        groupContext.counters().add(Count.REJOINS);
        status.reincarnate(nextIdentity(
                self().name(),
                Math.max(groupContext.notes().latestIncarnation(), self().incarnation()),
                groupContext.environment()));
        String when = waitNanos == 0 ? "" : " in " + waitNanos / 1_000_000 + " ms, because this keeps happening";
        status.state(State.JOINING, why + "; rejoining as " + self() + when);
        groupContext.environment().after(waitNanos, () -> openMember(learned));
    }

    private void abandon(String why) {
        LocalMember of = local;
        if (left.isDone() || status.state() == State.LEFT) {
            return;
        }
        if (of == null) {
            end(why);
        } else {
            of.context().finish(End.LEFT, why);
        }
    }

    private void end(String why) {
        if (status.state() == State.LEFT) {
            return;
        }
        status.state(State.LEFT, why);
        saved = saveState();
        if (request() == Request.SUSPEND) {
            // The handover also waits for the first snapshot of a durable log.
            saved = CompletableFuture.allOf(saved, retained.suspend(rescue::takeSpooled));
        }
        saved = CompletableFuture.allOf(saved, retained.leave());
        securityRefresher.close();
        watchdog.close();
        groupContext.memory().close();
        whenLeft.accept(this);
        saved.thenRun(() -> closeFiles(why));
    }

    /**
     * Starts saving the retained state for the next process. The future completes when that has ended, even if it has
     * failed. A suspended node saves its state too, because its process may end before the node returns.
     */
    private CompletableFuture<Void> saveState() {
        boolean isStopping = request() == Request.STOP;
        StateSaver.Progress progress = StateSaver.Progress.NONE;
        if (isStopping) {
            progress = StateSaver.save(groupContext, retained, RESCUE_NANOS, rescue::saveRetained);
        }
        progress.forwardTo(saving);
        if (request() == Request.SUSPEND && groupContext.environment().keepsFiles()) {
            // The next node in this process takes over a copy that can't be saved.
            progress = StateSaver.save(groupContext, retained, 0, incomplete -> {});
        }
        return progress.ended()
                .exceptionallyCompose(isReported -> isStopping ? rescue.written() : StateSaver.Progress.NONE.ended());
    }

    /** Returns the progress of saving the state at a stop. */
    StateSaver.Progress saving() {
        return saving;
    }

    private void closeFiles(String why) {
        // Closing is queued behind the pending writes. Afterwards, another node with the same name can open the files.
        groupContext.executors().storage().execute(() -> {
            groupContext.disk().close();
            filesClosed.complete(null);
        });
        groupContext
                .executors()
                .storage()
                .execute(() -> callbacks().execute(() -> {
                    status.joined()
                            .completeExceptionally(new NotExecutedException(
                                    Outcome.Reason.NOT_A_MEMBER, "group " + name() + ": " + why));
                    left.complete(null);
                    // A node that has failed keeps trying to write its rescue file, so the executors stay open until
                    // then.
                    rescue.settled().thenRun(groupContext.executors()::close);
                }));
    }

    @Override
    public List<String> seeds() {
        return seeds;
    }

    @Override
    public boolean isProtocolNamed() {
        return isProtocolNamed;
    }

    /** See {@link ConsortNode#seeds}. */
    void seeds(List<String> changed) {
        seeds = List.copyOf(changed);
        local().ifPresent(of -> of.context().execute(() -> of.changeSeeds(seeds)));
    }

    /** See {@link ConsortNode#tightenSecurity}. */
    boolean tightenSecurity(GroupSettings next) {
        boolean isApplied =
                groupContext.security().tighten(SecuritySettings.of(new Settings("group " + name(), next.settings())));
        securityRefresher.start();
        return isApplied;
    }

    /** See {@link ConsortNode#hasLastCopy}. */
    boolean hasLastCopy() {
        LocalMember of = local;
        if (retained.isOnlyInMemory() || rescue.isPending()) {
            return true;
        }
        if (of == null) {
            return false;
        }
        CompletableFuture<Boolean> onlyHere = new CompletableFuture<>();
        of.context().execute(() -> onlyHere.complete(of.state().hasLastCopy()));
        return Blocking.join(onlyHere.completeOnTimeout(true, 1, TimeUnit.SECONDS));
    }

    @Override
    public Request request() {
        return Objects.requireNonNull(request.get());
    }

    /**
     * Returns a future that completes when all state that this node has saved so far is on disk, handed over to the
     * next node, or given up.
     */
    CompletableFuture<Void> written() {
        return CompletableFuture.allOf(saved, request() == Request.SUSPEND ? rescue.settled() : rescue.written());
    }

    @Override
    public StateRescue rescue() {
        return rescue;
    }

    /** Returns the maximum time that leaving the group can take. */
    long leaveLimitNanos() {
        var timing = groupContext.settings().timing();
        return timing.leaveGraceNanos() + timing.leaveCheckpointNanos() + stopLimitNanos();
    }

    private long stopLimitNanos() {
        long limit = groupContext.settings().timing().leaveNanos();
        return limit + limit / 4;
    }

    private Callbacks callbacks() {
        return groupContext.executors().callbacks();
    }

    private boolean isLeaving() {
        return request() != Request.NONE || status.state() == State.LEFT;
    }

    /** Returns true if the caller is running in a callback of this group. */
    boolean isInCallback() {
        return callbacks().isCurrentThread();
    }

    // ---- calls from applications

    @Override
    public String name() {
        return groupContext.requestedSettings().name();
    }

    @Override
    public MemberId self() {
        return status.self();
    }

    @Override
    public State state() {
        State reported = status.state();
        return isOutdated(reported) ? State.JOINING : hangs.correct(reported);
    }

    /**
     * Returns true if the member that has reported this state has ended. The next state may be late, or never come, if
     * the heap is full. A member that hangs while it ends counts as blocked.
     */
    private boolean isOutdated(State reported) {
        LocalMember member = local;
        return (reported == State.ACTIVE || reported == State.BLOCKED)
                && hangs.hang().isEmpty()
                && (member == null
                        || member.context().hasEnded()
                        || member.context().hasFailed());
    }

    @Override
    public String stateDetail() {
        return hangs.hang().orElseGet(() -> isOutdated(status.state()) ? ENDED : status.stateDetail());
    }

    @Override
    public View view() {
        return status.view()
                .orElseThrow(() ->
                        new IllegalStateException("group " + name() + " has not installed a view on this node yet: "
                                + stateDetail() + "; wait for it with group.joined().join()"));
    }

    @Override
    public long epoch() {
        return status.epoch();
    }

    @Override
    public GroupAdmin admin() {
        return this;
    }

    @Override
    public GroupSpi spi() {
        return this;
    }

    @Override
    public Group nonBlocking() {
        return nonBlocking;
    }

    @Override
    public <T> CompletableFuture<T> waitForRoom(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> future = call.get();
        return future.isCompletedExceptionally()
                ? refusals.handle(future, RefusalPolicy.NO_TIMEOUT, unlimited -> call.get())
                : future;
    }

    @Override
    public void reportRefusal(NotExecutedException refusal) {
        refusalLog.refused(refusal);
    }

    @Override
    public ProtocolStack stack() {
        return status.stack();
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack wanted) {
        return !status.hasJoined()
                ? ValueFuture.failed(notAMember())
                : ValueFuture.of(
                        stackRequests.ask(wanted, () -> local, (of, outcome) -> of.changeStack(wanted, outcome)));
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack wanted, Force force) {
        Objects.requireNonNull(force, "force");
        return ValueFuture.of(
                stackRequests.ask(wanted, () -> local, (of, outcome) -> of.forceStack(wanted, force, outcome)));
    }

    @Override
    public Status status() {
        Optional<LocalMember> member = local();
        Status own = hangs.correct(status.snapshot(
                retained.isOnlyInMemory()
                        || rescue.isPending()
                        || member.filter(LocalMember::hasLastCopy).isPresent(),
                Duration.ofNanos(groupContext.settings().timing().suspicionNanos()),
                member.map(LocalMember::threadSilence).orElse(Duration.ZERO)));
        if (isOutdated(own.state())) {
            own = own.withState(State.JOINING, List.of(new Condition(Condition.Kind.UNAVAILABLE, stateDetail())));
        }
        List<Condition> more = new ArrayList<>();
        liveness.condition(own.state(), isAskedToLeave, wouldRestartLoseState()).ifPresent(more::add);
        if (own.state() != State.LEFT && !own.has(Condition.Kind.SECURITY_NOT_APPLIED)) {
            securityRefresher.condition().ifPresent(more::add);
        }
        if (own.state() == State.ACTIVE) {
            more.addAll(containerConditions.values());
        }
        return more.isEmpty() ? own : withConditions(own, more);
    }

    /** A stop saves a retained state without the group's thread, but the state of a member only with it. */
    private boolean wouldRestartLoseState() {
        return rescue.isPending()
                || local().filter(LocalMember::hasLastCopy).isPresent()
                || (retained.isOnlyInMemory() && !groupContext.environment().keepsFiles());
    }

    /** See {@link ConsortNode#setCondition}. */
    void setContainerCondition(Condition.Kind kind, String message) {
        containerConditions.compute(kind, (same, last) -> message.isEmpty() ? null : new Condition(kind, message));
    }

    private static Status withConditions(Status own, List<Condition> more) {
        return new Status(
                own.state(),
                own.view(),
                own.leader(),
                own.voters(),
                own.missingVoters(),
                own.versions(),
                Stream.concat(own.conditions().stream(), more.stream())
                        .sorted(Comparator.comparing(Condition::kind))
                        .toList(),
                own.hasLastCopy(),
                own.rescueFiles(),
                own.suspicionTimeout(),
                own.threadSilence());
    }

    @Override
    public CompletableFuture<List<VoterId>> changeVoters(Set<String> remove, Set<String> add) {
        Set<String> removed = Set.copyOf(remove);
        Set<String> added = Set.copyOf(add);
        return ValueFuture.of(stackRequests.<List<VoterId>>ask(
                () -> local, (of, outcome) -> of.changeVoters(removed, added, outcome)));
    }

    @Override
    public CompletableFuture<List<VersionLevel>> raiseVersionLevels() {
        return ValueFuture.of(stackRequests.<List<VersionLevel>>ask(() -> local, LocalMember::raiseVersionLevels));
    }

    @Override
    public CompletableFuture<View> joined() {
        return status.joined().copy();
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level) {
        CompletableFuture<Receipt> future = trySubmit(payload, level);
        return future.isCompletedExceptionally()
                ? refusals.handle(future, RefusalPolicy.NO_TIMEOUT, unlimited -> trySubmit(payload, level))
                : future;
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, String id) {
        CompletableFuture<Receipt> future = waitForRoom(() -> trySubmit(payload, id));
        // A reused ID is a mistake that a caller who ignores the future would never notice.
        future.handle((receipt, thrown) -> {
            if (thrown instanceof NotExecutedException refusal && refusal.reason() == Outcome.Reason.REFUSED) {
                reportRefusal(refusal);
            }
            return null;
        });
        return future;
    }

    @Override
    public CompletableFuture<Receipt> trySubmit(ByteBuffer payload, String id) {
        Message.checkId(id);
        Objects.requireNonNull(payload, "payload");
        LocalMember to = local;
        return to == null || !status.hasJoined()
                ? ValueFuture.failed(notAMember())
                : to.submissions().submitOnce(id, payload);
    }

    @Override
    public CompletableFuture<Receipt> trySubmit(ByteBuffer payload, Delivery level) {
        LocalMember to = local;
        return to == null || !status.hasJoined()
                ? ValueFuture.failed(notAMember())
                : to.submissions().submitMessage(Entries.MESSAGE_TARGET, payload, level);
    }

    @Override
    public CompletableFuture<Receipt> readPoint() {
        return waitForRoom(this::tryReadPoint);
    }

    @Override
    public CompletableFuture<Receipt> tryReadPoint() {
        LocalMember of = local;
        return of == null || !status.hasJoined() ? ValueFuture.failed(notAMember()) : ValueFuture.of(of.readPoint());
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return Optional.ofNullable(local).flatMap(LocalMember::sinceConfirmed);
    }

    @Override
    public CompletableFuture<Receipt> backup(OutputStream out) {
        return backup(out, LiveBackup.Content.ALL);
    }

    @Override
    public CompletableFuture<Receipt> backup(OutputStream out, String model, Set<String> parts) {
        return backup(out, LiveBackup.Content.of(model, parts));
    }

    private CompletableFuture<Receipt> backup(OutputStream out, LiveBackup.Content content) {
        LocalMember of = local;
        return of == null || !status.hasJoined() ? ValueFuture.failed(notAMember()) : of.backup(out, content);
    }

    @Override
    public Messenger subject(String name) {
        return name.equals(DEFAULT_SUBJECT) ? defaultSubject : new GroupMessenger(this, name, refusals);
    }

    @Override
    public Messenger nonBlockingSubject(String name) {
        return new GroupMessenger(this, name, RefusalPolicy.NON_BLOCKING);
    }

    @Override
    public Map<String, Consumer<DirectMessage>> receivers() {
        return receivers;
    }

    @Override
    public @Nullable DirectMessages directMessages() {
        LocalMember of = local;
        return of == null ? null : of.direct();
    }

    @Override
    public <T> CompletableFuture<T> future() {
        return callbacks().future();
    }

    @Override
    public long random() {
        return groupContext.environment().random();
    }

    @Override
    public Outcome.Failure<?> notAMember() {
        return !status.hasJoined()
                ? Model.notJoined(this)
                : new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, stateDetail());
    }

    @Override
    public Registration listen(GroupListener listener) {
        Registration registration = status.listeners().add(listener);
        callbacks().complete(() -> status.listeners().catchUp(listener));
        return registration;
    }

    @Override
    public <T> T get(Class<T> type) {
        return type.cast(waitingApis.of(nonBlockingModel(type)));
    }

    @Override
    public <T> T nonBlockingModel(Class<T> type) {
        return type.cast(models.api(type).orElseThrow(() -> {
            List<String> carried =
                    models.apis().keySet().stream().map(Class::getName).toList();
            return new IllegalArgumentException(
                    "group " + name() + " has no model " + type.getName() + "; its models are " + carried
                            + ". Install that model on all members, add it to the setting 'abstractions' if that is set, and run 'consort versions raise'");
        }));
    }

    @Override
    public GroupModels models() {
        return models;
    }

    GroupContext context() {
        return groupContext;
    }

    BundleUpdates updates() {
        return updates;
    }

    Optional<LocalMember> local() {
        return Optional.ofNullable(local);
    }

    @Override
    public Statistics statistics() {
        Statistics.Builder all = Statistics.builder();
        groupContext.describe(all);
        local().ifPresent(member -> member.describe(all));
        all.put("retained.index", retained.index());
        boolean mustSave = groupContext.environment().keepsFiles()
                && (retained.isOnlyInMemory()
                        || local().filter(LocalMember::hasStateInMemory).isPresent());
        all.put("stop.bytes", mustSave ? groupContext.memory().usedBytes() + SAVE_OVERHEAD_BYTES : 0);
        all.put("stop.directory", groupContext.disk().where());
        Status now = status();
        all.put("last.copy", now.hasLastCopy());
        all.put("failure.tolerance", now.failureTolerance());
        return all.build();
    }

    @Override
    public SecurityStatus security() {
        return groupContext
                .security()
                .status(peer ->
                        status.view().filter(view -> !view.contains(peer)).isEmpty());
    }

    @Override
    public List<String> sign(byte[] content) {
        return groupContext.security().sign(content);
    }

    @Override
    public boolean hasCrashed(String formerMember) {
        return local().filter(member -> member.hasCrashed(formerMember)).isPresent();
    }

    @Override
    public Registration onCrash(Consumer<MemberId> listener) {
        return local().map(own -> own.onCrash(listener)).orElse(() -> {});
    }

    @Override
    public boolean isOperator(String member) {
        return groupContext.security().mayChange(member);
    }

    @Override
    public Registration delayLeave(Consumer<Duration> onLeave) {
        return grace.delay(onLeave);
    }

    @Override
    public CompletableFuture<Void> leave() {
        CompletableFuture<Void> result = leave(groupContext.environment().keepsFiles() ? Request.STOP : Request.DROP)
                .thenCompose(done -> saving.ended());
        // A failed attempt is reported at once, although the node keeps trying.
        saving.tried().exceptionally(failure -> {
            callbacks().complete(() -> result.completeExceptionally(failure));
            return null;
        });
        return result;
    }

    /** Leaves the group like {@link #leave()}, but with the given fate for its state. */
    CompletableFuture<Void> leave(Request how) {
        prepareToLeave().thenRun(() -> {
            stop(how, LocalMember::leave);
            if (how == Request.SUSPEND) {
                updates.endIfUnableToLeave();
            }
        });
        return left.copy();
    }

    private CompletableFuture<Void> prepareToLeave() {
        isAskedToLeave = true;
        return grace.begin(local().map(member -> member.direct().settled())
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenCompose(over -> local().map(member -> departure.begin(member.context(), member.state()))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** See {@link ConsortNode#suspend(Group)}. */
    CompletableFuture<Void> suspend() {
        return leave(Request.SUSPEND).thenCompose(done -> rescue.settled());
    }

    /**
     * Leaves the group at JVM shutdown. The returned future does not wait for callbacks, because a callback may be
     * blocked in {@link System#exit}.
     */
    CompletableFuture<Void> leaveAtExit() {
        leave();
        return filesClosed;
    }

    /** See {@link ConsortNode#halt}. */
    CompletableFuture<Void> halt() {
        return stop(Request.DROP, member -> {
            member.context().requestLeave();
            member.context().finish(End.FAILED, "the node was halted");
        });
    }

    /**
     * Finishes the pending rescue files after this node has left. Each file gets one attempt. State that is still not
     * on disk afterwards is handed over to the next node if this node is being suspended, and is otherwise given up.
     */
    private void endRescue() {
        if (rescue.settled().isDone()) {
            return;
        }
        CompletableFuture<Void> tried = rescue.written().copy();
        Registration limit = groupContext.environment().after(RESCUE_NANOS, () -> tried.complete(null));
        tried.thenRun(limit::close);
        // The handover waits only for the first attempt, because the executors are closed once the file is written, and
        // a later handover might never run.
        (request() == Request.SUSPEND ? tried.thenCompose(done -> retained.handOver(rescue::takePending)) : tried)
                .thenRun(rescue::giveUp);
    }

    private CompletableFuture<Void> stop(Request asked, Consumer<LocalMember> how) {
        request.compareAndSet(Request.NONE, asked);
        filesClosed.thenRun(this::endRescue);
        if (left.isDone()) {
            return left.copy();
        }
        LocalMember of = local;
        if (of != null) {
            of.context().execute(() -> how.accept(of));
        }
        // Ends the member anyway after a timeout, because the transport may have been removed, and with it the group's
        // thread that would leave gracefully.
        groupContext
                .environment()
                .after(stopLimitNanos(), () -> abandon("left without a response from the group's thread"));
        return left.copy();
    }
}
