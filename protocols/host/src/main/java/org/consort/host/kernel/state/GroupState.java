package org.consort.host.kernel.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.epochs.LogStore;
import org.consort.host.kernel.epochs.StackValidator;
import org.consort.host.kernel.epochs.StackVote;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.log.Reassembler;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.SubmissionIds;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Settings;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VoterSet;
import org.slf4j.Logger;

/**
 * This member's central record of its group: how far it has applied the log, the view, the stack and its epoch, and
 * whether the group can continue. Most components of the member read it. For a member,
 * {@link org.consort.host.kernel.membership.Membership} changes it; a node that is not a member yet follows the log
 * with {@link #adopt} and {@code replay}. Used on the group's thread.
 */
public final class GroupState implements GroupSnapshot.Source {
    private static final Logger LOG = PlainTextLogger.of(GroupState.class);
    /**
     * How long a stall must last before the group is reported as blocked. Reporting a shorter stall would be a false
     * alarm.
     */
    private static final long BLOCKED_NANOS = 100_000_000L;

    private final MemberContext context;
    private final LogApplier applier;
    private final Epochs epochs;
    private final NetworkPaths paths;
    private final LogStore storage;
    private final MissingMembers missing;
    private final StackVote vote = new StackVote();
    private final Supplier<Optional<String>> updatingModel;
    private final StackValidator validator;
    private ResolvedStack stack;
    /**
     * The name of the transport that the group runs on according to the log. A node may be recovering its log over a
     * different transport.
     */
    private String transport;

    private long adoptedEpoch;
    private String stalled = "";
    /** True if an operator could end the current stall by forcing the group. */
    private boolean isForceable;

    private Optional<String> excluded = Optional.empty();
    private long excludedNanos;
    private long blockedDueNanos;

    /** @param updatingModel supplies the name of a model whose bundle is being updated, if there is one */
    public GroupState(
            MemberContext context,
            LogApplier applier,
            Epochs epochs,
            NetworkPaths paths,
            LogStore storage,
            MissingMembers missing,
            Supplier<Optional<String>> updatingModel) {
        this.context = context;
        this.applier = applier;
        this.epochs = epochs;
        this.paths = paths;
        this.storage = storage;
        this.missing = missing;
        this.updatingModel = updatingModel;
        this.validator = new StackValidator(context);
        this.transport = mainPath().transport;
        String configured = context.group().requestedSettings().protocol();
        Settings settings = new Settings(
                "group " + context.name(), context.group().requestedSettings().settings());
        this.stack = stackOf(
                        new ProtocolStack(configured, settings.under(configured).values()))
                .orElseThrow();
    }

    // ---- the log

    @Override
    public long lastIndex() {
        return applier.lastIndex();
    }

    /** Returns the fingerprint of the group's history. */
    public Lineage lineage() {
        return applier.lineage();
    }

    public VersionLevels levels() {
        return applier.levels();
    }

    public StateMachineLookup machines() {
        return applier.models();
    }

    /** See {@link org.consort.spi.model.StateMachine#isComplete}. */
    public boolean isComplete() {
        return machines().all().stream().allMatch(model -> model.machine().isComplete());
    }

    /** Returns true if the log is kept on disk. */
    public boolean isDurable() {
        return storage.isDurable();
    }

    /** Returns true if the group is durable, and the start of the current epoch is on disk. */
    public boolean isOnDisk() {
        return storage.isDurable() && storage.hasBegun();
    }

    /**
     * Returns true if this member runs a durable stack, or has voted for one, and has not written its first snapshot
     * yet.
     */
    public boolean awaitsFirstSnapshot() {
        return isDurable()
                ? !isOnDisk()
                : stack.isInMemory()
                        && epochs.prepared().filter(ResolvedStack::isDurable).isPresent();
    }

    public boolean isDiskFailing() {
        return storage.isFailing();
    }

    /** See {@link LogStore#isLogTooLong}. */
    public boolean isLogTooLong() {
        return storage.isLogTooLong();
    }

    @Override
    public Optional<String> missingModel() {
        return updatingModel.get().map(name -> "model '" + name + "' is being replaced at " + context.self());
    }

    @Override
    public GroupSnapshot snapshot() {
        return GroupSnapshot.take(head(), machines());
    }

    /**
     * Takes a snapshot of the given parts of one model, without the IDs and fragments of messages. Returns empty if
     * there is no such model, or it has no parts.
     */
    public Optional<GroupSnapshot> partialSnapshot(String name, Set<String> parts) {
        return machines().enabled(levels()).stream()
                .filter(model -> model.name().equals(name))
                .findFirst()
                .flatMap(model -> model.machine().partialSnapshot(parts))
                .map(part -> GroupSnapshot.of(
                        head(levels().only(name), new SubmissionIds(), List.of()), Map.of(name, part)));
    }

    /** Describes the state of this member, or of a node that has restarted from its log. */
    public StateCopy describe() {
        Kind kind = stalled().isEmpty() && excluded.isEmpty() ? Kind.ACTIVE : Kind.BLOCKED;
        return new StateCopy(
                context.isJoining() ? Kind.LOG : kind, isDurable(), view().timeline(), epoch(), lastIndex());
    }

    /** Like {@link #describe}, with the origin of the group's history. */
    public StateCopy describeWithOrigin() {
        return describe().withOrigin(lineage().origin());
    }

    /**
     * Returns a copy of the entries that the protocol of an in-memory group holds beyond the applied state. The last
     * applied index is appended to the tail's progress.
     */
    public UndeliveredTail undeliveredTail() {
        // After an exclusion or the end of its epoch, a protocol moves past entries that are not applied to the state,
        // so its tail would not follow on from the state.
        if (!context.isServing() || isDurable() || isEpochEnding() || excluded.isPresent()) {
            return UndeliveredTail.NONE;
        }
        try {
            UndeliveredTail tail = protocol().salvage();
            List<Long> progress = new ArrayList<>(tail.progress());
            // A new member reports no tail, because its protocol's progress may not cover the state that it has
            // received.
            boolean isNew = tail.entries().isEmpty() && lastIndex() == epochs.firstIndex();
            if (isNew || progress.isEmpty() || progress.get(progress.size() - 1) < 0) {
                return UndeliveredTail.NONE;
            }
            progress.add(lastIndex());
            return new UndeliveredTail(progress, copyLogEntries(tail));
        } catch (Exception | Error e) {
            LOG.warn(
                    "CONSORT-H308 group={} the protocol can't return its undelivered entries: {}",
                    context.name(),
                    e.toString());
            return UndeliveredTail.NONE;
        }
    }

    public static List<UndeliveredTail.Entry> copyLogEntries(UndeliveredTail borrowed) {
        List<UndeliveredTail.Entry> entries = new ArrayList<>();
        for (UndeliveredTail.Entry entry : borrowed.entries()) {
            if (!(entry instanceof UndeliveredTail.Ordered ordered)) {
                entries.add(entry);
            } else if (ordered.block().level() == Delivery.ATOMIC) {
                entries.add(new UndeliveredTail.Ordered(ordered.block().copy()));
            }
        }
        return entries;
    }

    /** Returns the log position that identifies the current state. */
    public LogPosition position() {
        return new LogPosition(epoch(), lastIndex(), lineage().history());
    }

    /** Returns the flag that is set when a model finds that this member's state can't be trusted. */
    public AtomicBoolean distrusted() {
        return context.distrusted();
    }

    /** Returns the head for a snapshot of the current state, which is everything except the state of the models. */
    public GroupSnapshot.Head head() {
        return head(levels(), applier.submissionIds(), applier.reassembler().partials());
    }

    private GroupSnapshot.Head head(
            VersionLevels levels, SubmissionIds submissionIds, List<Reassembler.Partial> partials) {
        ByteWriter tables = new ByteWriter();
        levels.write(tables);
        applier.duplicates().write(tables);
        submissionIds.write(tables, levels.hasIdChecksums());
        lineage().write(tables);
        ByteWriter voteBytes = new ByteWriter();
        vote.write(voteBytes);
        return new GroupSnapshot.Head(
                epoch(), lastIndex(), namedStack(), view(), voteBytes.toBytes(), tables.toBytes(), partials);
    }

    // ---- the view

    /** Returns the current view, or empty until this node has the group's state. */
    public Optional<View> findView() {
        return applier.view();
    }

    /** Returns the former members that may still have the group's state. */
    public MissingMembers missing() {
        return missing;
    }

    public View view() {
        return applier.view().orElseThrow();
    }

    /** See {@link Epochs#voters}. */
    public VoterSet voters() {
        return epochs.voters();
    }

    /** Returns false if the group is durable, and this member has not learned its voters yet. */
    public boolean knowsVoters() {
        return !isDurable() || !voters().ids().isEmpty();
    }

    public Protocol protocol() {
        return epochs.protocol().orElseThrow();
    }

    /**
     * Returns the current protocol instance as a durable protocol. May only be called while the group
     * {@link #isDurable}.
     */
    public DurableProtocol durableProtocol() {
        return (DurableProtocol) protocol();
    }

    /**
     * Returns true if a protocol instance is running, as it is at a member, and at a node that has resumed the protocol
     * from its log.
     */
    public boolean hasProtocol() {
        return epochs.protocolOrNull() != null;
    }

    /** Returns the ordinal that the group gave this member when it joined. This is not its rank in the view. */
    public int ordinal() {
        View view = view();
        return view.members().get(view.rankOf(context.self())).ordinal();
    }

    public String addressOf(Member member) {
        return member.addresses().getOrDefault(mainPath().transport, "");
    }

    /**
     * Returns the names of the nodes that may have the group's state if this member ends: the other members, and the
     * removed members that may still be alive.
     */
    public Set<String> otherNames() {
        Set<String> names = new TreeSet<>();
        view().members().forEach(member -> names.add(member.name()));
        names.addAll(missing.names());
        names.remove(context.self().name());
        return names;
    }

    /** Returns the addresses of the view's members. */
    public List<String> memberAddresses() {
        return applier.view()
                .map(v -> v.members().stream()
                        .flatMap(m -> MissingMembers.addressesOf(m).stream())
                        .toList())
                .orElse(List.of());
    }

    /** Returns true if the group's state is only in memory, and no other reachable member has it. */
    public boolean hasLastCopy() {
        return !storage.isDurable()
                && applier.lineage().entries() > 0
                && (isAlone() || context.status().state() == Group.State.BLOCKED);
    }

    public boolean isAlone() {
        return applier.view().filter(view -> view.size() == 1).isPresent();
    }

    /**
     * Generates a new timeline. The timeline of an automatic continuation does not count as a force, so it gains no
     * priority over another timeline that was forced equally often.
     */
    public long newTimeline(boolean isAutomatic) {
        long drawn = context.environment().timeBasedId();
        return isAutomatic ? Timelines.sibling(view().timeline(), drawn) : Timelines.forced(view().timeline(), drawn);
    }

    /** Returns the next view, on the given timeline, with this node as its only member. */
    public View viewAlone(long timeline) {
        View now = view();
        Member is = context.introduction();
        int rank = now.rankOf(context.self());
        Member self = rank < 0
                ? new Member(now.nextOrdinal(), is.id(), is.addresses(), is.properties())
                : now.members().get(rank);
        return new View(
                timeline,
                now.number() + 1,
                lastIndex() + 1,
                now.policy(),
                now.quorumOf(),
                Math.max(now.nextOrdinal(), self.ordinal() + 1),
                List.of(self));
    }

    // ---- the stack

    /** Returns this member's main network path. */
    public NetworkPath mainPath() {
        return paths.main();
    }

    /** Returns the state of the vote on a proposed stack. */
    public StackVote vote() {
        return vote;
    }

    /** Resolves a stack on this member's main network path. Returns empty if its protocol is not installed. */
    public Optional<ResolvedStack> stackOf(ProtocolStack named) {
        return validator.stack(named, mainPath());
    }

    /** Returns the stack that the group runs on, or would run on if this node bootstrapped it. */
    public ResolvedStack stack() {
        return stack;
    }

    /** Like {@link #stack}, but in the form in which the log describes it. */
    public ProtocolStack namedStack() {
        return stack.over(transport);
    }

    /** Returns true if this member's main path is on the transport that the group runs on. */
    public boolean isOnGroupTransport() {
        return transport.equals(mainPath().transport);
    }

    /** Returns the epoch that this node's state has reached. */
    public long epoch() {
        return context.isServing() ? epochs.number() : adoptedEpoch;
    }

    /** See {@link Epochs#isEnding}. */
    public boolean isEpochEnding() {
        return epochs.isEnding();
    }

    /**
     * Returns the reason why this member could not change to the wanted stack in the given view, or empty if it could.
     */
    public Optional<String> refusal(ProtocolStack wanted, View view) {
        return validator
                .refusal(wanted, view, stack, isDurable(), true)
                .or(() -> missingModel()
                        .filter(why -> stack.isInMemory()
                                && stackOf(wanted)
                                        .filter(ResolvedStack::isDurable)
                                        .isPresent())
                        .map(why -> why + ", so the state can't be written to disk; try again"));
    }

    /**
     * Returns the reason why this member could not be forced to continue alone with the wanted stack, or empty if it
     * could.
     */
    public Optional<String> refusalToForce(ProtocolStack wanted) {
        return validator.refusal(wanted, viewAlone(newTimeline(true)), stack, isDurable(), false);
    }

    /** Resolves a stack on the given network path. Returns empty if its protocol is not installed. */
    public Optional<ResolvedStack> stackOf(ProtocolStack named, NetworkPath path) {
        return validator.stack(named, path);
    }

    /** Sets the stack and the transport that the group runs on from now on. */
    public void setStack(ResolvedStack next, String over) {
        stack = next;
        transport = over;
    }

    // ---- following the log without being a member

    /**
     * Adopts the head of a snapshot, which is everything except the models' states. Returns the reason if this node
     * can't run with it.
     */
    public Optional<String> adopt(GroupSnapshot.Head head) {
        InvariantViolation.check(!context.isServing() && !hasProtocol(), "a snapshot replaces a state that is in use");
        Optional<String> missing = machines().check(VersionLevels.of(head)).or(() -> adoptStack(head.stack()));
        if (missing.isPresent()) {
            return missing;
        }
        adoptedEpoch = head.epoch();
        vote.read(ByteReader.of(head.vote()));
        applier.adoptTables(ByteReader.of(head.tables()));
        applier.reassembler().restore(head.partials());
        applier.begin(head.view(), head.lastIndex());
        context.counters().add(Count.TRANSFERS_RECEIVED);
        return Optional.empty();
    }

    /**
     * Applies a block that was ordered before this node became a member. Returns the reason if this node can't follow
     * the log any further.
     */
    public Optional<String> replay(Block block) {
        applier.deliver(block, lastIndex() + 1, adoptedEpoch);
        return vote.decided().isEmpty() ? Optional.empty() : followChange().or(this::otherTransport);
    }

    /** Applies a block of log entries that was read from a backup. */
    public void replay(Block block, long firstIndex, long epoch) {
        applier.deliver(block, firstIndex, epoch);
    }

    /** Applies a view that does not contain this node. */
    public void replay(View view) {
        applier.install(view);
        vote.viewChanged(view);
    }

    /**
     * Returns the reason why this node can't follow the group over its current transport, or empty if it can. It then
     * has to ask again on the transport that the group now runs on, like a new joiner.
     */
    public Optional<String> otherTransport() {
        return isOnGroupTransport()
                ? Optional.empty()
                : Optional.of("the group runs on transport '" + transport + "' now");
    }

    /**
     * Adopts the stack that the log has decided on, and advances to the next epoch. Returns the reason if this node
     * can't run that stack.
     */
    public Optional<String> followChange() {
        InvariantViolation.check(!hasProtocol(), "the state leaves the epoch of a running protocol");
        StackVote.Decision.Change change = vote.takeDecided().orElseThrow();
        adoptedEpoch++;
        applier.moved(change.moved(view()));
        return adoptStack(change.stack());
    }

    /** See {@link org.consort.spi.protocol.DurableContext#termBegins}. */
    public void termBegins(long term) {
        lineage().termBegins(lastIndex() + 1, epoch(), term);
    }

    private Optional<String> adoptStack(ProtocolStack on) {
        transport = on.transport();
        Optional<ResolvedStack> adopted = stackOf(on);
        adopted.ifPresent(found -> stack = found);
        return adopted.isPresent()
                ? Optional.empty()
                : Optional.of("the group runs on protocol '" + on.protocol() + "', which is not installed here");
    }

    /** Adopts the stack of a forced change, and clears the fixed voters, any exclusion and any stall. */
    public void forceStack(ProtocolStack forced) {
        adoptStack(forced).ifPresent(lost -> {
            throw new IllegalStateException(lost);
        });
        epochs.dropPrepared();
        epochs.setVoters(VoterSet.NONE);
        excluded = Optional.empty();
        stalled("");
    }

    // ---- whether the group can continue

    /** Returns the reason why the group can't continue now, or an empty string if it can. */
    public String stalled() {
        return stalled;
    }

    /** Like {@link #stalled}, but empty unless an operator could force the group to continue. */
    public String forceable() {
        return isForceable ? stalled : "";
    }

    /** Returns the reason why the protocol has excluded this member, or empty if it has not. */
    public Optional<String> excluded() {
        return excluded;
    }

    /** Records that the protocol has excluded this member. */
    public void excluded(String why) {
        excluded = Optional.of(why);
        excludedNanos = context.now();
    }

    /** Records why the protocol can't continue. An empty reason means that it can continue again. */
    public void stalled(String why) {
        stalled(why, true);
    }

    /**
     * Marks the group as stalled at this node while the given protocol is being replaced. Forcing the group does not
     * help with such a stall.
     */
    public void stallForUpdate(String type) {
        stalled("protocol '" + type + "' is being replaced at this node", false);
    }

    private void stalled(String why, boolean forceable) {
        isForceable = forceable;
        if (!why.equals(stalled)) {
            blockedDueNanos = stalled.isEmpty() ? context.now() + BLOCKED_NANOS : blockedDueNanos;
            stalled = why;
            LOG.info("group={} state={} why=\"{}\"", context.name(), why.isEmpty() ? "active" : "blocked", why);
            context.statusChanged();
        }
    }

    /** Returns the time at which the protocol excluded this member. */
    public long excludedNanos() {
        return excludedNanos;
    }

    /** Returns true if the group is stalled, but not yet for long enough to be reported as blocked. */
    public boolean isBrieflyStalled() {
        return !stalled.isEmpty() && context.now() < blockedDueNanos;
    }
}
