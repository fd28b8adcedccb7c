package org.consort.host.kernel.context;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.State;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.Statistics;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.metrics.BlockedClock;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.PauseMeter;
import org.consort.host.base.network.MemberExecutor;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Listeners;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds what users see of a group at this node, across the incarnations of its member: identity, state, view and stack.
 * It reports each change to the users' listeners. The group's thread updates it, and any thread may read it.
 */
public final class GroupStatus {
    private static final Logger LOG = PlainTextLogger.of(GroupStatus.class);
    /**
     * How long a misconfiguration must last before the first warning. A brief refusal is normal while the group still
     * counts the node's previous incarnation as a member.
     */
    private static final long FIRST_WARNING_NANOS = 5_000_000_000L;

    private static final long WARNING_PAUSE_NANOS = 60_000_000_000L;

    /**
     * The state and its conditions, which are replaced together so that readers see consistent values.
     *
     * @param unavailable why the state is not {@link State#ACTIVE}
     * @param raised the conditions that the member's components have raised
     * @param ofModels reads the conditions of the member's state machines, which any thread may change
     */
    private record Status(
            State state, List<Condition> unavailable, List<Condition> raised, Supplier<List<Condition>> ofModels) {
        Stream<Condition> conditions() {
            return Stream.of(unavailable, raised, ofModels.get()).flatMap(List::stream);
        }

        String why() {
            return conditions()
                    .min(Comparator.comparing(Condition::kind))
                    .map(Condition::message)
                    .orElse("");
        }
    }

    /**
     * Records that a protocol of the given type has ended this node's member, with an exception or a hang.
     *
     * @param isLogUnreadable whether the protocol failed even though it only had to read its log
     */
    public record ProtocolFailure(String type, String message, boolean isLogUnreadable) {}

    private record Voters(List<VoterId> all, List<VoterId> missing) {}

    private final String name;
    private final Callbacks callbacks;
    private final GroupCounters counters;
    private final Listeners listeners = new Listeners();
    private final Map<String, ProtocolFailure> failures = new ConcurrentHashMap<>();
    private final BlockedClock blocked = new BlockedClock();
    private final CompletableFuture<View> joined;
    private volatile Status status = new Status(
            State.JOINING,
            List.of(new Condition(Condition.Kind.UNAVAILABLE, "the node has just started looking for the group")),
            List.of(),
            List::of);
    private volatile String announcedWhy = status.why();
    private volatile MemberId self;
    private volatile @Nullable MemberExecutor member;
    private volatile @Nullable View view;
    private volatile long epoch;
    private volatile Optional<MemberId> leader = Optional.empty();
    private volatile Voters voters = new Voters(List.of(), List.of());
    private volatile List<VersionLevel> versions = List.of();
    private volatile ProtocolStack stack;
    private volatile Optional<ProtocolStack> previousProtocol = Optional.empty();
    private volatile Optional<ProtocolFailure> protocolFailure = Optional.empty();
    private volatile String transport;
    private volatile List<Path> rescueFiles = List.of();
    private volatile Optional<Condition> rescueFailure = Optional.empty();
    private volatile Statistics protocolStatistics = Statistics.NONE;
    private volatile OptionalLong warningDueNanos = OptionalLong.empty();

    /** @param stack the stack with which this node would bootstrap the group */
    public GroupStatus(String name, MemberId self, ProtocolStack stack, Callbacks callbacks, GroupCounters counters) {
        this.name = name;
        this.self = self;
        this.stack = stack;
        this.transport = stack.transport();
        this.callbacks = callbacks;
        this.counters = counters;
        this.joined = callbacks.future();
    }

    public MemberId self() {
        return self;
    }

    public State state() {
        return status.state();
    }

    public String stateDetail() {
        String why = status.why();
        return why.isEmpty() ? rescueFailure.map(Condition::message).orElse("") : why;
    }

    /** Returns the last view that was installed, or empty before the first view. */
    public Optional<View> view() {
        return Optional.ofNullable(view);
    }

    /** Returns true if this node is, or has ever been, in the view. */
    public boolean hasJoined() {
        return view != null;
    }

    public long epoch() {
        return epoch;
    }

    /** See {@link Group#status}. */
    public Group.Status snapshot(boolean hasLastCopy, Duration suspicionTimeout, Duration threadSilence) {
        Status now = status;
        Voters current = voters;
        return new Group.Status(
                now.state(),
                view(),
                leader.filter(known -> now.state() == State.ACTIVE),
                current.all(),
                current.missing(),
                versions,
                Stream.concat(now.conditions(), rescueFailure.stream())
                        .sorted(Comparator.comparing(Condition::kind))
                        .toList(),
                hasLastCopy,
                rescueFiles,
                suspicionTimeout,
                threadSilence);
    }

    public void leader(Optional<MemberId> now) {
        now.ifPresent(counters::leader);
        leader = now;
    }

    public void voters(List<VoterId> all, List<VoterId> missing) {
        voters = new Voters(all, missing);
    }

    public List<VersionLevel> versions() {
        return versions;
    }

    public void versions(List<VersionLevel> now) {
        versions = now;
    }

    public ProtocolStack stack() {
        return stack;
    }

    /** Returns a future that completes when this node is in the view for the first time. */
    public CompletableFuture<View> joined() {
        return joined;
    }

    /** Sets the identity of the next incarnation of this node's member. */
    public void reincarnate(MemberId next) {
        self = next;
    }

    /**
     * Records that a member has started on the given executor. The status includes the conditions of that member's
     * models until it has ended.
     */
    public void started(MemberExecutor executor, Supplier<List<Condition>> ofModels) {
        member = executor;
        status = new Status(status.state(), status.unavailable(), status.raised(), ofModels);
    }

    /** Notifies the listeners if a change of the models' conditions has changed the most urgent condition. */
    public void modelConditionsChanged() {
        state(status);
    }

    /** Records that the current member has ended, and clears the conditions that its components have raised. */
    public void ended(long nowNanos) {
        blocked.setBlocked(false, nowNanos);
        member = null;
        // The conditions of the models stay until the state changes, so that the node does not look ready meanwhile.
        Supplier<List<Condition>> ofModels = status.state() == State.ACTIVE ? status.ofModels() : List::of;
        status = new Status(status.state(), status.unavailable(), List.of(), ofModels);
    }

    /** Records that the member has entered its first view, makes the state active, and notifies the listeners. */
    public void entered(View first, ProtocolStack on, long inEpoch, Statistics ofProtocol) {
        if (!on.protocol().equals(stack.protocol())) {
            // This node has missed a stack change, so it is unknown which protocol ran before the current one.
            previousProtocol = Optional.empty();
        }
        epoch = inEpoch;
        stack = on;
        failures.remove(on.protocol());
        view = first;
        protocolFailure = Optional.empty();
        status = new Status(State.ACTIVE, List.of(), status.raised(), status.ofModels());
        String why = status.why();
        announcedWhy = why;
        warningDueNanos = OptionalLong.empty();
        statistics(ofProtocol);
        callbacks.execute(() -> {
            listeners.view(first);
            listeners.state(State.ACTIVE, why);
            joined.complete(first);
        });
    }

    /** Records that a new epoch has begun with the given stack, and notifies the listeners. */
    public void stackChanged(ProtocolStack on, long begun, Statistics ofProtocol) {
        if (!on.protocol().equals(stack.protocol())) {
            previousProtocol = Optional.of(stack);
        }
        stack = on;
        failures.remove(on.protocol());
        epoch = begun;
        statistics(ofProtocol);
        callbacks.execute(() -> listeners.each(l -> l.onStack(on, begun)));
    }

    /** Records how long a stack change has interrupted deliveries, and notifies the listeners. */
    public void resumed(PauseMeter.Change change, long pauseNanos) {
        counters.pauses().add(pauseNanos);
        callbacks.execute(() ->
                listeners.each(l -> l.onStackPause(change.stack(), change.epoch(), Duration.ofNanos(pauseNanos))));
    }

    /** Returns the last stack that has run at this node with a different protocol than the given one, if any. */
    public Optional<ProtocolStack> stackBefore(String protocol) {
        return hasJoined() && !stack.protocol().equals(protocol)
                ? Optional.of(stack)
                : previousProtocol.filter(previous -> !previous.protocol().equals(protocol));
    }

    /** Records a protocol failure, which is shown in the status until this node is a member again. */
    public void protocolFailed(ProtocolFailure failure) {
        protocolFailure = Optional.of(failure);
        failures.put(failure.type(), failure);
    }

    /** Returns the last failure of the given protocol, or empty if the protocol has run or was updated since. */
    public Optional<ProtocolFailure> failureOf(String protocol) {
        return Optional.ofNullable(failures.get(protocol));
    }

    /**
     * Forgets the failure of the given protocol, for example because another version was installed. Returns true if
     * there was a failure. May be called from any thread.
     */
    public boolean forgetFailure(String protocol) {
        return failures.remove(protocol) != null;
    }

    /** Returns the name of the transport that the group runs on, or on which this node searches for the group. */
    public String transport() {
        return transport;
    }

    /** Sets the transport on which the next incarnation searches for the group. */
    public void setTransport(String other) {
        if (!transport.equals(other)) {
            LOG.info("group={} transport={} previous={}", name, other, transport);
        }
        transport = other;
    }

    /**
     * Records that the group has moved to another transport. The view has the same members, with their new addresses.
     */
    public void moved(View same, String over) {
        setTransport(over);
        view = same;
    }

    public void installed(View next) {
        view = next;
        callbacks.execute(() -> listeners.view(next));
    }

    /** Sets this node's state and the reason for it. The reason is empty if the state is {@link State#ACTIVE}. */
    public void state(State state, String why) {
        String failure = protocolFailure.map(ProtocolFailure::message).orElse("");
        List<Condition> unavailable = Stream.of(
                        new Condition(Condition.Kind.UNAVAILABLE, failure.isEmpty() ? why : failure + "; " + why),
                        new Condition(Condition.Kind.PROTOCOL_FAILED, failure))
                .filter(condition -> !condition.message().isEmpty())
                .toList();
        state(new Status(state, unavailable, status.raised(), member == null ? List::of : status.ofModels()));
    }

    /** See {@link Conditions}. */
    void raised(List<Condition> conditions) {
        state(new Status(status.state(), status.unavailable(), conditions, status.ofModels()));
    }

    private void state(Status next) {
        State state = next.state();
        String why = next.why();
        State before = status.state();
        if (before == State.LEFT) {
            return;
        }
        boolean same = before == state && announcedWhy.equals(why);
        status = next;
        announcedWhy = why;
        MemberExecutor clock = member;
        if (clock != null) {
            blocked.setBlocked(state == State.BLOCKED, clock.nowNanos());
        }
        if (before != state || state == State.ACTIVE && !same) {
            callbacks.execute(() -> listeners.state(state, why));
        }
        if (!same && state == State.JOINING) {
            LOG.info("group={} member={} state=joining why=\"{}\"", name, self, why);
        }
    }

    /**
     * Records that a round of the search has failed for a reason that needs an operator. If that persists, logs a
     * warning once a minute.
     */
    public void misconfigured(String why, long nowNanos) {
        if (warningDueNanos.isEmpty()) {
            warningDueNanos = OptionalLong.of(nowNanos + FIRST_WARNING_NANOS);
        } else if (nowNanos >= warningDueNanos.getAsLong()) {
            warningDueNanos = OptionalLong.of(nowNanos + WARNING_PAUSE_NANOS);
            LOG.warn("CONSORT-H112 group={} member={} can't join the group: {}", name, self, why);
        }
    }

    /**
     * Sets the list of the group's rescue files that are currently in the data directory. May be called from any
     * thread.
     */
    public void rescueFiles(List<Path> present) {
        rescueFiles = present;
    }

    /**
     * Sets the reason why a rescue file can't be written, or clears it if no file is pending. May be called from any
     * thread.
     */
    public void rescueFails(Optional<String> why) {
        rescueFailure = why.map(text -> new Condition(Condition.Kind.DISK_FAILING, text));
    }

    public void diverged(Path file, long index) {
        LOG.warn(
                "CONSORT-H204 group={} this node's state up to index {} is saved in {}, because the group may lack some of it",
                name,
                index,
                file);
        callbacks.execute(() -> listeners.each(l -> l.onDivergence(file, index)));
    }

    public void suspected(MemberId member, boolean suspected, String why) {
        callbacks.execute(() -> listeners.each(l -> l.onSuspicion(member, suspected, why)));
    }

    /** Stores the protocol's statistics. Called when the protocol starts, and about once a second. */
    public void statistics(Statistics ofProtocol) {
        protocolStatistics = ofProtocol;
    }

    public Listeners listeners() {
        return listeners;
    }

    /** Adds the statistics of the protocol and of this status, by name. */
    public void describe(Statistics.Builder into) {
        into.putAll(protocolStatistics);
        MemberExecutor clock = member;
        if (clock != null) {
            into.put("blocked.ms", blocked.millis(clock.nowNanos()));
        }
        into.put("state", state().name().toLowerCase(Locale.ROOT));
        into.put("epoch", epoch);
        into.put("stack", stack().toString());
        into.put("view.number", view().map(View::number).orElse(0L));
        into.put("view.members", view().map(View::size).orElse(0));
        into.put("rescue.files", rescueFiles.size());
        into.put("transport", transport);
        into.put("voters.missing", voters.missing().size());
    }
}
