package org.consort.host;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.metrics.BlockedClock;
import org.consort.host.metrics.FlightRecorder;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.models.GroupModels;
import org.consort.host.network.CrossThreadHandler;
import org.consort.host.network.TransportAddress;
import org.consort.host.peers.RejoinBackoff;
import org.consort.host.runtime.Callbacks;
import org.consort.host.runtime.Environment;
import org.consort.host.runtime.Listeners;
import org.consort.host.security.GroupSecurity;
import org.consort.host.security.SecurityLevel;
import org.consort.host.wire.Entries;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a user holds of a group, across the incarnations of this node's member. Any thread; what members report comes from the group's
 * thread.
 */
final class HostedGroup implements Group {

    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);
    private static final long LONGEST_WAIT_FACTOR = 30;
    private static final long RETRY_NANOS = 100_000_000L;

    /** What users see. Both values change together. */
    private record Status(State state, String why) {}

    private final String nodeName;
    private final GroupContext host;
    private final GroupModels models;
    private final RejoinBackoff ejections;
    private final BundleUpdates updates;
    private final Listeners listeners = new Listeners();
    private final Consumer<HostedGroup> whenLeft;
    private final CompletableFuture<View> joined;
    private final CompletableFuture<Void> left;
    private volatile Status status = new Status(State.JOINING, "the node has only begun to look for the group");
    private volatile MemberId self;
    private long latestKnown;
    private volatile @Nullable LocalMember local;
    private volatile @Nullable View view;
    private volatile long epoch;
    private volatile ProtocolStack stack;
    private volatile String transport;
    private final StackRequests stackRequests = new StackRequests(
            this::stateDetail,
            task -> callbacks().execute(task),
            () -> callbacks().future());
    private volatile boolean leaving;
    private volatile List<String> seeds;
    final RecoveryNotes notes = new RecoveryNotes();
    final RetainedState retained;
    /** Sponsors count exclusions too, but they can't always tell one from a voluntary leave. Group's thread. */
    final RejoinBackoff exclusions;

    private volatile Map<String, String> protocolStatistics = Map.of();
    final BlockedClock blocked;

    /**
     * Makes a group that does nothing until {@link #begin}.
     *
     * @throws IllegalArgumentException if a model refuses its settings
     */
    HostedGroup(String nodeName, GroupContext.Maker contextMaker, Consumer<HostedGroup> whenLeft) {
        this.nodeName = nodeName;
        this.host = contextMaker.create(this);
        this.retained = new RetainedState(this, host);
        this.blocked = new BlockedClock(host.asked().name());
        this.whenLeft = whenLeft;
        this.self = nextIdentity(0);
        long firstWait = host.settings().timing().backoffNanos();
        this.ejections = new RejoinBackoff(firstWait, LONGEST_WAIT_FACTOR * firstWait);
        this.exclusions = new RejoinBackoff(firstWait, LONGEST_WAIT_FACTOR * firstWait);
        this.joined = callbacks().future();
        this.left = callbacks().future();
        this.transport = host.path();
        this.seeds = host.asked().seeds();
        this.stack = GroupStartup.stack(host);
        this.updates = new BundleUpdates(this, host);
        this.models = GroupStartup.models(this, host);
    }

    /** Starts the first member. */
    void begin() {
        host.modules()
                .protocol(host.asked().protocol())
                .ifPresent(factory -> JvmWarmup.load(factory, host.environment()));
        if (JoinReminder.isNeeded()) {
            new JoinReminder(this, host.environment(), System.err).begin();
        }
        openMember(List.of());
    }

    /** The next incarnation has to be greater than this one, whatever the clock says. Group's thread. */
    void exceed(long incarnation) {
        latestKnown = Math.max(latestKnown, incarnation);
    }

    private MemberId nextIdentity(long after) {
        Environment environment = host.environment();
        // If the clock was set back and the disk is full, this node does not know its last incarnations: random numbers
        // keep it from using one of them again.
        long random = environment.random() & 0xffff;
        long drawn = environment.wallClockMillis() << 16 | random;
        return new MemberId(nodeName, Math.max(after + 1 + random, drawn));
    }

    private void openMember(Collection<String> learned) {
        if (leaving) {
            end("left before it had joined");
            return;
        }
        if (updates.delay(() -> openMember(learned))) {
            return;
        }
        String on = transport;
        try {
            Transport over = host.modules().transport(on);
            TransportAddress own = new TransportAddress(on, over.address());
            over.open(
                    GroupStartup.channel(host, self),
                    new CrossThreadHandler(new MemberChannelHandler(host, self, own, learned)));
        } catch (RuntimeException e) {
            if (!host.modules().openTransports(SecurityLevel.security(on)).containsKey(on)) {
                transport = host.path();
            }
            // Most often, the channel of the previous incarnation is not quite closed yet.
            state(State.JOINING, "the transport opens no channel: " + e.getMessage() + "; trying again");
            LOG.info("group={} member={} opens no channel, tries again: {}", name(), self, e.toString());
            host.environment().after(RETRY_NANOS, () -> openMember(learned));
        }
    }

    // ---- what a member reports

    void began(LocalMember begun) {
        local = begun;
        if (leaving) {
            begun.leave.begin();
        } else {
            updates.check(begun);
        }
    }

    void entered(LocalMember begun, View first, ProtocolStack on) {
        epoch = begun.epochs.number();
        stack = on;
        view = first;
        notes.wasWith(List.of());
        status = new Status(State.ACTIVE, "");
        begun.epochs.protocol().ifPresent(runs -> statistics(runs.statistics()));
        FlightRecorder.view(name(), first);
        if (!joined.isDone()) {
            JvmWarmup.of(host.modules(), host.environment());
        }
        callbacks().execute(() -> {
            listeners.view(first);
            listeners.state(State.ACTIVE, "");
            joined.complete(first);
        });
    }

    /** Name of the transport that the group runs on, or on which this node looks for it. */
    String transport() {
        return transport;
    }

    /** The next incarnation looks for the group on this transport. */
    void runsOn(String other) {
        if (!transport.equals(other)) {
            LOG.info("group={} transport={} instead-of={}", name(), other, transport);
        }
        transport = other;
    }

    /** The members of the view are reached over another transport from now on. */
    void moved(View same, String over) {
        runsOn(over);
        view = same;
    }

    void restacked(ProtocolStack on, long begun) {
        stack = on;
        epoch = begun;
        local().flatMap(of -> of.epochs.protocol()).ifPresent(runs -> statistics(runs.statistics()));
        ProtocolStack shown = GroupSecurity.outer(on);
        callbacks().execute(() -> listeners.each(l -> l.onStack(shown, begun)));
    }

    void installed(View next) {
        view = next;
        FlightRecorder.view(name(), next);
        callbacks().execute(() -> listeners.view(next));
    }

    void state(State state, String why) {
        State before = status.state();
        if (before == State.LEFT) {
            return;
        }
        boolean same = before == state && status.why().equals(why);
        status = new Status(state, why);
        local().ifPresent(of -> blocked.turn(state == State.BLOCKED, why, of.now()));
        if (before != state || state == State.ACTIVE && !same) {
            callbacks().execute(() -> listeners.state(state, why));
        }
        if (!same && state == State.JOINING) {
            LOG.info("group={} member={} state=joining why=\"{}\"", name(), self, why);
        }
    }

    void diverged(Path file, long entries) {
        LOG.warn("CONSORT-H204 group={} divergence={} entries={}", name(), file, entries);
        callbacks().execute(() -> listeners.each(l -> l.onDivergence(file, entries)));
    }

    void suspected(MemberId member, boolean suspected, String why) {
        callbacks().execute(() -> listeners.each(l -> l.onSuspicion(member, suspected, why)));
    }

    /** The protocol's statistics: reported when it begins, and about once a second. */
    void statistics(Map<String, String> ofProtocol) {
        host.counters().leader(ofProtocol.getOrDefault(stack.protocol() + ".leader", "none"));
        protocolStatistics = ofProtocol;
    }

    void ended(LocalMember.End end, String why, List<String> learned, long nowNanos) {
        blocked.turn(false, "", nowNanos);
        local = null;
        stackRequests.giveUp(why);
        switch (end) {
            case LEFT -> end(why);
            case FAILED -> end(why + ". This node stays out of the group until it is restarted, or joins again");
            case EXCLUDED -> {
                exclusions.fell(nodeName, nowNanos);
                rejoin(why, learned, 0);
            }
            case DIVERGED, RENEWED, MOVED -> rejoin(why, learned, 0);
            case EJECTED -> {
                ejections.fell(nodeName, nowNanos);
                rejoin(why, learned, ejections.waitNanos(nodeName, nowNanos));
            }
        }
    }

    private void rejoin(String why, List<String> learned, long waitNanos) {
        host.counters().add(Count.LIVES_ENDED);
        self = nextIdentity(Math.max(latestKnown, self.incarnation()));
        String when = waitNanos == 0 ? "" : " in " + waitNanos / 1_000_000 + " ms, since this happens again and again";
        state(State.JOINING, why + "; rejoining as " + self + when);
        host.environment().after(waitNanos, () -> openMember(learned));
    }

    private void abandon(String why) {
        LocalMember of = local;
        if (left.isDone() || status.state() == State.LEFT) {
            return;
        }
        if (of == null) {
            end(why);
        } else {
            of.finish(LocalMember.End.LEFT, why);
        }
    }

    private void end(String why) {
        if (status.state() == State.LEFT) {
            return;
        }
        state(State.LEFT, why);
        retained.discard();
        whenLeft.accept(this);
        // Another node with this name can open the files when the last one is written.
        host.executors()
                .storage()
                .execute(() -> callbacks().execute(() -> {
                    joined.completeExceptionally(
                            new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, "group " + name() + ": " + why));
                    left.complete(null);
                    host.executors().close();
                }));
    }

    /** Where this node looks for the group, and for others of the same name. */
    List<String> seeds() {
        return seeds;
    }

    /** See {@link ConsortNode#seeds}. */
    void seeds(List<String> changed) {
        seeds = List.copyOf(changed);
        local().ifPresent(of -> of.execute(() -> of.joiner.discovery.follow(seeds)));
    }

    /** See {@link ConsortNode#hasLastCopy}. */
    boolean hasLastCopy() {
        LocalMember of = local;
        if (retained.index() > 0) {
            return true;
        }
        if (of == null) {
            return false;
        }
        CompletableFuture<Boolean> onlyHere = new CompletableFuture<>();
        of.execute(() -> onlyHere.complete(of.hasLastCopy()));
        return onlyHere.completeOnTimeout(true, 1, TimeUnit.SECONDS).join();
    }

    /** Names of the nodes that may have the group's state, and have to say that they have not before this node founds the group or continues alone. */
    Set<String> mayHaveState() {
        Set<String> names = new TreeSet<>(notes.others());
        names.addAll(retained.others());
        return names;
    }

    /** How long leaving may take at most. */
    long leaveLimitNanos() {
        long limit = host.settings().timing().leaveNanos();
        return limit + limit / 4;
    }

    private Callbacks callbacks() {
        return host.executors().callbacks();
    }

    /** Whether a callback of this group calls this method. */
    boolean isInCallback() {
        return callbacks().isCurrentThread();
    }

    Listeners listeners() {
        return listeners;
    }

    /** Completes when this node has left the group. */
    CompletableFuture<Void> left() {
        return left;
    }

    // ---- what users call

    @Override
    public String name() {
        return host.asked().name();
    }

    @Override
    public MemberId self() {
        return self;
    }

    @Override
    public State state() {
        return status.state();
    }

    @Override
    public String stateDetail() {
        return status.why();
    }

    @Override
    public View view() {
        View installed = view;
        if (installed == null) {
            throw new IllegalStateException("group " + name() + " has installed no view here yet: " + stateDetail()
                    + "; wait for it with group.joined().join()");
        }
        return installed;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public ProtocolStack stack() {
        return GroupSecurity.outer(stack);
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack wanted) {
        return view == null
                ? ValueFuture.failed(notAMember())
                : ValueFuture.of(stackRequests.ask(
                        wanted, () -> local, (of, outcome) -> of.stackChange.propose(wanted, outcome)));
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack wanted, Force force) {
        Objects.requireNonNull(force, "force");
        return ValueFuture.of(
                stackRequests.ask(wanted, () -> local, (of, outcome) -> of.forcedChange.begin(wanted, force, outcome)));
    }

    @Override
    public CompletableFuture<View> joined() {
        return joined.copy();
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level) {
        return submit(Entries.MESSAGE_TARGET, payload, level);
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, String id) {
        return submit(Entries.ONCE_TARGET, Entries.once(Message.checkId(id), payload), Delivery.ATOMIC);
    }

    private CompletableFuture<Receipt> submit(int target, ByteBuffer payload, Delivery level) {
        LocalMember to = local;
        return to == null || view == null
                ? ValueFuture.failed(notAMember())
                : to.submissions.submitMessage(target, payload, level);
    }

    @Override
    public CompletableFuture<Receipt> readPoint() {
        LocalMember of = local;
        return of == null || view == null ? ValueFuture.failed(notAMember()) : ValueFuture.of(of.reads.point());
    }

    private Outcome.Failure<?> notAMember() {
        return view == null
                ? Model.notJoined(this)
                : new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, stateDetail());
    }

    @Override
    public Registration listen(GroupListener listener) {
        Registration registration = listeners.add(listener);
        callbacks().complete(() -> listeners.catchUp(listener));
        return registration;
    }

    @Override
    public <T> T get(Class<T> type) {
        return type.cast(models.api(type).orElseThrow(() -> {
            List<String> carried =
                    models.apis().keySet().stream().map(Class::getName).toList();
            return new IllegalArgumentException(
                    "group " + name() + " carries no " + type.getName() + "; it carries " + carried);
        }));
    }

    GroupModels models() {
        return models;
    }

    BundleUpdates updates() {
        return updates;
    }

    Optional<LocalMember> local() {
        return Optional.ofNullable(local);
    }

    @Override
    public Map<String, String> statistics() {
        return GroupStartup.statistics(this, host, protocolStatistics, Optional.ofNullable(view));
    }

    @Override
    public CompletableFuture<Void> leave() {
        if (left.isDone()) {
            return left.copy();
        }
        leaving = true;
        LocalMember of = local;
        if (of != null) {
            of.execute(of.leave::begin);
        }
        // The transport may have been removed together with the thread that would leave gracefully.
        host.environment().after(leaveLimitNanos(), () -> abandon("left without its thread's help"));
        return left.copy();
    }
}
