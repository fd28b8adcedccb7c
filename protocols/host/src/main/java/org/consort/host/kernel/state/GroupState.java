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
import org.slf4j.LoggerFactory;

/**
 * What this member knows of its group: how far it has applied the log, the view, the stack and its epoch, and whether
 * the group can continue. Most parts read it. {@link org.consort.host.kernel.membership.Membership} changes it for a
 * member; a node that is not a member yet follows the log with {@link #adopt} and {@code replay}. Group's thread.
 */
public final class GroupState implements GroupSnapshot.Source {
    private static final Logger LOG = LoggerFactory.getLogger(GroupState.class);
    /** A group that can't continue for a shorter time is not reported: that would be a false alarm. */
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
    /** Name of the transport that the log says the group runs on. A log may be recovered over another. */
    private String transport;

    private long adoptedEpoch;
    private String stalled = "";
    /** Whether an operator could force the group to continue. */
    private boolean isForceable;

    private Optional<String> excluded = Optional.empty();
    private long excludedNanos;
    private long blockedDueNanos;

    /** @param updatingModel gives the name of a model whose bundle is being updated, if there is one */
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

    /** The fingerprint of the group's history. */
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

    /** Whether the log is kept on disk. */
    public boolean isDurable() {
        return storage.isDurable();
    }

    /** Whether the log of the present epoch has begun on disk. */
    public boolean isOnDisk() {
        return storage.isDurable() && storage.hasBegun();
    }

    /** Whether this member has voted for a durable stack, or has one, and has yet to write its first snapshot. */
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
     * Some parts of one model, without the IDs and fragments of messages. Empty if there is no such model, or it has no
     * parts.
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

    /**
     * Copies what the protocol of a group in memory holds beyond the present state, and appends the last applied index
     * to its progress.
     */
    public UndeliveredTail undeliveredTail() {
        // After an exclusion or the end of its epoch, a protocol passes entries that the state does not get.
        if (!context.isServing() || isDurable() || isEpochEnding() || excluded.isPresent()) {
            return UndeliveredTail.NONE;
        }
        try {
            UndeliveredTail tail = protocol().salvage();
            List<Long> progress = new ArrayList<>(tail.progress());
            // The progress of a new member may not cover the state that it has received.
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

    /** Identifies the present state. */
    public LogPosition position() {
        return new LogPosition(epoch(), lastIndex(), lineage().history());
    }

    /** Becomes true when a model finds that this member's state can't be trusted. */
    public AtomicBoolean distrusted() {
        return context.distrusted();
    }

    /** The present state without that of the models. */
    public GroupSnapshot.Head head() {
        return head(levels(), applier.submissionIds(), applier.reassembler().partials());
    }

    private GroupSnapshot.Head head(
            VersionLevels levels, SubmissionIds submissionIds, List<Reassembler.Partial> partials) {
        ByteWriter tables = new ByteWriter();
        levels.write(tables);
        applier.duplicates().write(tables);
        submissionIds.write(tables);
        lineage().write(tables);
        ByteWriter voteBytes = new ByteWriter();
        vote.write(voteBytes);
        return new GroupSnapshot.Head(
                epoch(), lastIndex(), namedStack(), view(), voteBytes.toBytes(), tables.toBytes(), partials);
    }

    // ---- the view

    /** Empty until this node has the group's state. */
    public Optional<View> findView() {
        return applier.view();
    }

    /** Former members that may still have the group's state. */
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

    public Protocol protocol() {
        return epochs.protocol().orElseThrow();
    }

    /** Only while the group {@link #isDurable}. */
    public DurableProtocol durableProtocol() {
        return (DurableProtocol) protocol();
    }

    /** True at a member, and at a node that has resumed the protocol from its log. */
    public boolean hasProtocol() {
        return epochs.protocolOrNull() != null;
    }

    /** This member's ordinal in the view. */
    public int ordinal() {
        View view = view();
        return view.members().get(view.rankOf(context.self())).ordinal();
    }

    public String addressOf(Member member) {
        return member.addresses().getOrDefault(mainPath().transport, "");
    }

    /**
     * Names of the nodes that may have the group's state if this one ends: the other members, and those left out that
     * may be alive.
     */
    public Set<String> otherNames() {
        Set<String> names = new TreeSet<>();
        view().members().forEach(member -> names.add(member.name()));
        names.addAll(missing.names());
        names.remove(context.self().name());
        return names;
    }

    /** The addresses of the view's members. */
    public List<String> memberAddresses() {
        return applier.view()
                .map(v -> v.members().stream()
                        .flatMap(m -> MissingMembers.addressesOf(m).stream())
                        .toList())
                .orElse(List.of());
    }

    /** Whether the group's state is in memory, and no other member in reach has it. */
    public boolean hasLastCopy() {
        return !storage.isDurable()
                && applier.lineage().entries() > 0
                && (isAlone() || context.status().state() == Group.State.BLOCKED);
    }

    public boolean isAlone() {
        return applier.view().filter(view -> view.size() == 1).isPresent();
    }

    /**
     * Generates a new timeline. If the group continues by itself, the timeline prevails over no other that was forced
     * as often.
     */
    public long newTimeline(boolean isAutomatic) {
        long drawn = context.environment().timeBasedId();
        return isAutomatic ? Timelines.sibling(view().timeline(), drawn) : Timelines.forced(view().timeline(), drawn);
    }

    /** The next view, with this member alone, on the given timeline. */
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

    /** The network path that this member is on. */
    public NetworkPath mainPath() {
        return paths.main();
    }

    /** The vote on a proposed stack. */
    public StackVote vote() {
        return vote;
    }

    /** The stack as it runs here, on the network path that this member is on. */
    public Optional<ResolvedStack> stackOf(ProtocolStack named) {
        return validator.stack(named, mainPath());
    }

    /** The stack that the group runs on, or would run on if this node bootstrapped it. */
    public ResolvedStack stack() {
        return stack;
    }

    /** Like {@link #stack}, but as the log names it. */
    public ProtocolStack namedStack() {
        return stack.over(transport);
    }

    /** Whether the group runs on the transport that this member is on. */
    public boolean isOnGroupTransport() {
        return transport.equals(mainPath().transport);
    }

    /** The epoch of the log here. */
    public long epoch() {
        return context.isServing() ? epochs.number() : adoptedEpoch;
    }

    /** See {@link Epochs#isEnding}. */
    public boolean isEpochEnding() {
        return epochs.isEnding();
    }

    /** Why this member could not continue with another stack in a view; empty if it could. */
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

    /** Why this member could not be forced to continue alone with another stack; empty if it could. */
    public Optional<String> refusalToForce(ProtocolStack wanted) {
        return validator.refusal(wanted, viewAlone(newTimeline(true)), stack, isDurable(), false);
    }

    /** The stack as it would run here on this network path; empty if its protocol is not installed. */
    public Optional<ResolvedStack> stackOf(ProtocolStack named, NetworkPath path) {
        return validator.stack(named, path);
    }

    /** The group runs on this stack from now on, over this transport. */
    public void setStack(ResolvedStack next, String over) {
        stack = next;
        transport = over;
    }

    // ---- following the log without being a member

    /** Takes over what a snapshot has besides the models' states. Returns the reason if it can't. */
    public Optional<String> adopt(GroupSnapshot.Head head) {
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
     * from there.
     */
    public Optional<String> replay(Block block) {
        applier.deliver(block, lastIndex() + 1, adoptedEpoch);
        return vote.decided().isEmpty() ? Optional.empty() : followChange().or(this::otherTransport);
    }

    /** Applies a block of a backup. */
    public void replay(Block block, long firstIndex, long epoch) {
        applier.deliver(block, firstIndex, epoch);
    }

    /** Applies a view without this node. */
    public void replay(View view) {
        applier.install(view);
        vote.viewChanged(view);
    }

    /**
     * Why this node can't follow the group from here. It then has to ask again on the transport that the group runs on
     * now, like a new joiner.
     */
    public Optional<String> otherTransport() {
        return isOnGroupTransport()
                ? Optional.empty()
                : Optional.of("the group runs on transport '" + transport + "' now");
    }

    /** Takes over the stack that the log has decided on, for the next epoch. Returns the reason if this node can't. */
    public Optional<String> followChange() {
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

    /** Called after a forced change: this is the stack from now on, and it is not stalled yet. */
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

    /** Why the group can't continue now; empty if it can. */
    public String stalled() {
        return stalled;
    }

    /** Like {@link #stalled}, but empty unless an operator could force the group to continue. */
    public String forceable() {
        return isForceable ? stalled : "";
    }

    /** Why this member was excluded, if the protocol said so. */
    public Optional<String> excluded() {
        return excluded;
    }

    /** The protocol has excluded this member. */
    public void excluded(String why) {
        excluded = Optional.of(why);
        excludedNanos = context.now();
    }

    /** The protocol can't continue for this reason; empty if it can again. */
    public void stalled(String why) {
        stalled(why, true);
    }

    /** This node can't take part as long as this protocol is being replaced here. */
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

    /** When the protocol excluded this member. */
    public long excludedNanos() {
        return excludedNanos;
    }

    /** Whether the group has been stalled for too short a time to report it. */
    public boolean isBrieflyStalled() {
        return !stalled.isEmpty() && context.now() < blockedDueNanos;
    }
}
