package org.consort.host.durable.recovery;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.Group.Condition;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.LogAnnouncement.Activity;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.durable.recovery.RecoveryStage.Following;
import org.consort.host.durable.recovery.RecoveryStage.Joined;
import org.consort.host.durable.recovery.RecoveryStage.OwnLog;
import org.consort.host.durable.recovery.RecoveryStage.Parked;
import org.consort.host.durable.recovery.RecoveryStage.Queued;
import org.consort.host.durable.recovery.RecoveryStage.Reading;
import org.consort.host.durable.recovery.RecoveryStage.Replacing;
import org.consort.host.durable.recovery.RecoveryStage.Restoring;
import org.consort.host.durable.recovery.RecoveryStage.WithoutLog;
import org.consort.host.durable.storage.EntryFormatter;
import org.consort.host.durable.storage.EpochBoundary;
import org.consort.host.durable.storage.EpochLog;
import org.consort.host.durable.storage.EpochRecords;
import org.consort.host.durable.storage.InstanceLog;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.UndeliveredTail;
import org.slf4j.Logger;

/**
 * Restarts this node from its durable log, in the same way whether or not the group is running. The steps appear in
 * this order in this file:
 *
 * <ol>
 *   <li><b>Read</b> the files. Every member begins here. If there is no log, the node joins or bootstraps the group.
 *   <li><b>Restore</b> the models from the snapshot, or take their state over from the previous incarnation.
 *   <li><b>Resume</b> the protocol. It follows a leader, or runs for election, among the {@link Replicas}.
 *   <li><b>Enter</b> the view, through an ordinary entry of the log.
 * </ol>
 *
 * <p>{@link RecoveryStage} lists the stages. A node whose log is too old first <b>catches up</b> with a snapshot from
 * another node. See {@code docs/internals/adr/0058-fixed-voters.md}. Runs on the group's thread.
 */
public final class GroupRecovery implements MembershipListener {
    private static final Logger LOG = PlainTextLogger.of(GroupRecovery.class);

    /**
     * For how many suspicion timeouts a node searches for the group on a different transport than its log names, before
     * it returns to the log's transport.
     */
    private static final int REDIRECT_FACTOR = 4;

    /** The transport that this node's log names, or an empty string, and the earliest time for the next redirect. */
    private record Destination(String transport, long dueNanos) {}

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final LogReader reader;
    private final Membership membership;
    private final MemberModels models;
    private final LogStorage storage;
    private final PeerLinks peers;
    private final Replicas replicas;
    private final TransportRedirect redirect;
    private final OverwriteWarning overwriteWarning;
    private final Conditions.Source readOverdue;
    private final long suspicionNanos;

    /** Is volatile because the storage executor begins the read. */
    private volatile RecoveryStage stage = new Queued(Long.MAX_VALUE);

    private Destination destination = new Destination("", Long.MIN_VALUE);
    private Optional<MemberId> snapshotSource = Optional.empty();

    /** The index up to which this node has replayed its own log. */
    private long readIndex;

    private String refusal = "";
    private Optional<String> newerStateAt = Optional.empty();

    public GroupRecovery(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Membership membership,
            MemberModels models,
            LogStorage storage,
            PeerLinks peers,
            Replicas replicas,
            TransportRedirect redirect,
            PendingOverwrites pendingOverwrites) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.reader = new LogReader(context, state, storage, retained);
        this.membership = membership;
        this.models = models;
        this.storage = storage;
        this.peers = peers;
        this.replicas = replicas;
        this.redirect = redirect;
        this.overwriteWarning = new OverwriteWarning(context, state, storage, replicas, pendingOverwrites);
        this.readOverdue = context.conditions().source(Condition.Kind.DISK_FAILING);
        this.suspicionNanos = context.settings().timing().suspicionNanos();
    }

    // ---- 1. read

    /**
     * Starts reading this node's log. This is the first step of every member, whatever stack is configured, because the
     * stack that the group last had takes precedence, and only the log records it.
     */
    public void begin() {
        stage = new Queued(context.now() + TimeUnit.SECONDS.toNanos(EpochLog.OVERDUE_SECONDS));
        // The read is queued behind everything that the previous incarnation has yet to write: first its snapshots, and
        // then its records.
        context.executors()
                .transfer()
                .execute(() -> context.executors().storage().execute(this::read));
    }

    private void read() {
        stage = new Reading();
        reader.read(found -> found.ifPresentOrElse(this::restore, () -> {
            stage = new WithoutLog();
            context.enter(Phase.SEARCHING);
        }));
    }

    // ---- 2. restore

    private void restore(LogReader.Found log) {
        EpochBoundary last = log.last();
        String transport = last.stack().transport();
        // Switches to the log's transport first, but only if this node can use it. Otherwise the state is restored
        // here, because the group may have left that transport, and the node needs its state to find that out.
        if (!context.notes().takeRedirected()
                && !transport.equals(state.mainPath().transport)
                && redirect.isPossible(transport)
                && !redirect.lacksRequiredTls(transport)) {
            destination = new Destination(transport, destination.dueNanos());
            return;
        }
        context.explain("this node is restoring the state of its models from its log");
        LOG.info(
                "group={} member={} log=found dir={} id={} epoch={} index={} bytes={}",
                context.name(),
                context.self(),
                storage.disk().where(),
                Long.toHexString(last.view().timeline()),
                last.epoch(),
                last.lastIndex(),
                log.files().bytes());
        boolean isLogUnread = context.group().isLogUnreadable(last.stack().protocol());
        stage = new Restoring(new OwnLog(last.epoch(), isLogUnread));
        boolean hasLaterCopy = retained.logFound(last.view().timeline(), last.epoch(), last.lastIndex());
        Optional<LocalSnapshot> own = retained.resumable().filter(copy -> hasLaterCopy);
        Consumer<Throwable> failed =
                e -> context.finish(End.FAILED, "the state in this node's log can't be restored: " + e);
        if (own.isPresent()) {
            models.restore(
                    own.get()::restoreSpooled, count -> takeOver(log, own.get(), count), e -> startFromSnapshot());
            return;
        }
        retained.makeRoom();
        if (hasLaterCopy && isLogUnread && retained.isOnlyInMemory()) {
            models.restore(retained::restore, spare -> restored(log, retained.completeRestore(state, spare)), failed);
        } else {
            models.restore(
                    machines -> log.snapshot().read(in -> GroupSnapshot.restore(in, machines)),
                    read -> restored(log, state.adopt(read)),
                    failed);
        }
    }

    private void takeOver(LogReader.Found log, LocalSnapshot own, int restored) {
        if (own.handOver(state.machines(), restored)) {
            retained.discard();
            context.counters().add(Count.TRANSFERS_INCREMENTAL_RECEIVED);
            restored(log, state.adopt(own.head()));
        } else {
            startFromSnapshot();
        }
    }

    private void startFromSnapshot() {
        retained.discard();
        context.finish(End.MUST_REJOIN, "this node can't continue from the state that it had in memory");
    }

    // ---- 3. resume the protocol

    private void restored(LogReader.Found log, Optional<String> missing) {
        if (missing.isPresent()) {
            context.finish(
                    End.FAILED,
                    "the group can't be recovered from this node's log: " + missing.get()
                            + ". Install the modules and versions that wrote the log");
            return;
        }
        context.enter(Phase.RECOVERING);
        String transport = log.last().stack().transport();
        boolean isOnTransport = transport.equals(state.mainPath().transport);
        destination =
                new Destination(transport, context.now() + (isOnTransport ? 0 : REDIRECT_FACTOR * suspicionNanos));
        boolean isLogUnread = stage.log().isUnread();
        storage.reopen(log.files(), isLogUnread ? 0 : log.snapshot().bytes(), log.last());
        if (isLogUnread) {
            storage.attach(new ProtocolStandIn.Instance());
            parkProtocol(UndeliveredTail.NONE);
            return;
        }
        try {
            replay(log.epochs());
        } catch (MalformedException e) {
            context.finish(
                    End.FAILED,
                    "the records in " + storage.disk().where() + " are intact, but can't be decoded: " + e.getMessage()
                            + "; was a log file deleted, or were they written by another version?");
        }
        if (context.hasEnded()) {
            return;
        }
        readIndex = state.lastIndex();
        if (!state.isComplete()) {
            context.notes().distrust(true);
        }
        if (hasLog() && stage instanceof Following following && following.replayedIndex() < state.lastIndex()) {
            startFromSnapshot();
        } else if (hasProtocolFailed() && !state.isEpochEnding()) {
            parkProtocol(copyTail());
        }
    }

    /** Replays the epochs that have ended, and resumes the protocol in the last epoch. */
    private void replay(List<EpochRecords> epochs) {
        EpochRecords last = epochs.get(epochs.size() - 1);
        for (int i = 0; i < epochs.size() - 1 && !context.hasEnded(); i++) {
            // A state that was taken over from memory is in the last epoch already.
            if (epochs.get(i).start().epoch() == state.epoch()) {
                replayEnded(epochs.get(i), epochs.get(i + 1).start());
            }
        }
        if (context.hasEnded()) {
            return;
        }
        resume(last.start().view(), last.start().lastIndex(), protocol -> {
            InstanceLog reopened = storage.attach(protocol);
            if (hasProtocolFailed()) {
                storage.suspend();
            }
            last.replay(protocol::recovered);
            return reopened;
        });
    }

    private void replayEnded(EpochRecords epoch, EpochBoundary next) {
        resume(epoch.start().view(), epoch.start().lastIndex(), protocol -> {
            epoch.replay(protocol::recovered);
            return storage.attachEnded(protocol);
        });
        if (context.hasEnded()) {
            return;
        } else if (!state.isEpochEnding() || state.lastIndex() != next.lastIndex()) {
            throw next.notReached(state.lastIndex());
        }
        membership.stopProtocol();
        state.followChange().ifPresent(missing -> context.finish(End.FAILED, missing));
    }

    private UndeliveredTail copyTail() {
        UndeliveredTail tail = salvage();
        return new UndeliveredTail(tail.progress(), GroupState.copyLogEntries(tail));
    }

    private void resume(View view, long lastIndex, Function<DurableProtocol, InstanceLog> open) {
        stage = new Following(stage.log(), lastIndex, context.now());
        membership.resumeProtocol(
                new EpochStart(state.epoch(), view, lastIndex + 1, List.of(), false, state.voters()), open);
    }

    /**
     * Resumes the protocol at the current state. If that needs a new log, the old log is kept until the new log is
     * stable.
     */
    private void beginLog(List<byte[]> records) {
        ResolvedStack stack = state.stack();
        if (hasProtocolFailed() || stack.factory() instanceof ProtocolStandIn) {
            parkProtocol(UndeliveredTail.NONE);
            return;
        }
        resume(state.view(), state.lastIndex(), protocol -> {
            records.forEach(record -> protocol.recovered(Slab.of(ByteBuffer.wrap(record)), 0, record.length));
            return storage.open(stack, EpochBoundary.of(state), protocol, false).orElseThrow();
        });
        storage.closeOlder();
    }

    /**
     * Records that the protocol has delivered the log up to the given index while this node is not a member yet.
     * Returns true if the entries have to be applied, and false if the state already includes them.
     */
    public boolean replays(long index) {
        if (stage instanceof Following following) {
            stage = new Following(following.log(), index, following.viewNanos());
        }
        return index > state.lastIndex();
    }

    /**
     * Continues with the next epoch if the replayed log contains a stack change, before this node has become a member.
     */
    public void advance() {
        if (!state.isEpochEnding()) {
            return;
        }
        ProtocolStack before = state.stack().over("");
        membership.stopProtocol();
        Optional<String> missing = state.followChange();
        if (missing.isPresent()
                || state.stack().isInMemory()
                || !state.isOnGroupTransport()
                || !storage.isContinuedBy(EpochBoundary.of(state))) {
            storage.suspend();
        }
        destination = new Destination(state.namedStack().transport(), Long.MIN_VALUE);
        if (missing.isPresent()) {
            context.finish(End.FAILED, missing.get());
        } else if (state.stack().isInMemory()) {
            // See docs/internals/adr/0055-leaving-durable-storage.md.
            String why = "this node's log ends with the change to the stack '" + state.namedStack()
                    + "', which keeps no log, so the node waits for a running member. Start all nodes. If none of them"
                    + " becomes a member, this command continues with the state from the time of that change,"
                    + " and loses the later entries: "
                    + new ForceAdvice(context.name(), before).command();
            stage = new Parked(stage.log(), why, UndeliveredTail.NONE);
        } else if (state.isOnGroupTransport()) {
            beginLog(List.of());
        }
    }

    private void stopProtocol() {
        membership.stopProtocol();
        storage.suspend();
    }

    private void parkProtocol(UndeliveredTail tail) {
        String why = !hasProtocolFailed()
                ? "this node keeps the group's log, and waits for protocol '"
                        + state.namedStack().protocol()
                        + "' to be installed, or for a running member with another protocol"
                : "this node keeps the group's log, and waits for a running member. "
                        + (stage.log().isUnread()
                                ? "Don't restart this node, because the protocol can't read the log. "
                                : "")
                        + "If there is no member, install a corrected bundle, or continue with another durable protocol, for example: consort shell \"stack set "
                        + context.name() + " quorum storage=durable --force\"";
        stage = new Parked(stage.log(), why, tail);
        stopProtocol();
    }

    // ---- 4. enter the view

    /**
     * Advances the recovery; called at every tick. Returns the node from which this node has to
     * {@linkplain #beginTransfer catch up} now, if any.
     */
    public Optional<MemberId> tick(long nowNanos) {
        overwriteWarning.tick(nowNanos);
        if (context.isServing() && snapshotSource.isEmpty() && !replicas.hasContacts()) {
            return Optional.empty();
        }
        Optional<MemberId> source =
                snapshotSource.or(() -> findSource(this::isInLaterEpoch)).or(this::trustedSource);
        snapshotSource = Optional.empty();
        if (context.isServing()) {
            // A member that has fallen behind ends, and its next incarnation reopens the log.
            if (source.isPresent()
                    || !context.isLeaving() && replicas.accepted().anyMatch(this::hasLeftBehind)) {
                context.finish(End.EXCLUDED, "the group has continued without this member");
            }
            return Optional.empty();
        }
        if (context.phase() == Phase.REPLACING || isSeeking() && renews()) {
            return Optional.empty();
        }
        readOverdue.set(
                stage instanceof Queued queued && nowNanos > queued.dueNanos()
                        ? "this node waits for the completion of earlier writes to "
                                + storage.disk().where()
                        : "");
        if (readOverdue.isRaised()) {
            context.explain(readOverdue.message());
        }
        followTransport(nowNanos);
        if (isSeeking() && source.isEmpty()) {
            askForAdmission(nowNanos);
        }
        return source.filter(from -> isSeeking());
    }

    private boolean hasLeftBehind(LogAnnouncement other) {
        return other.acceptedIndex() == state.lastIndex()
                && other.viewWithout() > state.view().number();
    }

    /**
     * Ends this incarnation if the node can only become a member with a new incarnation. Returns true if the member has
     * ended.
     */
    private boolean renews() {
        Optional<MemberId> known = state.view()
                .member(context.self().name())
                .map(Member::id)
                .filter(id -> !context.self().succeeds(id));
        if (known.isPresent()) {
            context.notes().noteIncarnation(known.get().incarnation());
            context.finish(End.MUST_REJOIN, "the group knows this incarnation of the node, or a later one");
        } else if (hasProtocolFailed()
                && !context.modules().isAway(state.namedStack().protocol())
                && replicas.accepted()
                        .anyMatch(other -> other.copy().kind() == StateCopy.Kind.ACTIVE
                                && other.viewWithout() > state.view().number())) {
            context.status().forgetFailure(state.namedStack().protocol());
            context.finish(End.MUST_REJOIN, "the group is running, so this node tries its protocol again");
        }
        return context.hasEnded();
    }

    private void askForAdmission(long nowNanos) {
        boolean knowsAll = true;
        for (Member member : state.view().members()) {
            if (!member.name().equals(context.self().name())) {
                PeerSummary peer = peers.keepUntil(
                        member.id(), state.mainPath(), state.addressOf(member), nowNanos + suspicionNanos);
                knowsAll &= peer.isGone()
                        || replicas.accepted()
                                .anyMatch(other -> other.sender().name().equals(member.name()));
            }
        }
        long backoffNanos =
                context.group().exclusions().waitNanos(context.self().name(), nowNanos);
        if (!state.isOnGroupTransport() && !(stage instanceof Parked)) {
            return;
        }
        explain(backoffNanos);
        if (stage instanceof Following following && state.hasProtocol()) {
            // A leader removes the members that it has no contact with. So it waits until it has contact with all
            // members, or they have been silent for the usual suspicion timeout.
            boolean leads = state.protocol().leader(state.view()).equals(Optional.of(context.self()));
            if (leads ? knowsAll || nowNanos - following.viewNanos() > suspicionNanos : backoffNanos == 0) {
                state.protocol().admit(context.introduction(), nowNanos);
            }
        }
    }

    private void explain(long backoffNanos) {
        String parked = stage instanceof Parked now ? now.why() : "";
        String waiting = backoffNanos > 0
                ? "it was excluded too often, and joins again in " + (backoffNanos / 1_000_000_000 + 1) + " s"
                : state.isOnDisk() ? "it is catching up" : "it is writing a snapshot";
        String why = Stream.of(
                        replicas.conflict().orElse(""),
                        newerState().orElse(""),
                        context.conditions().message(Condition.Kind.DISK_FAILING),
                        parked,
                        context.executors().callbacks().lag() ? "it waits for the application's callbacks" : "",
                        state.isLogTooLong() ? "it waits until its disk has written a snapshot" : "",
                        state.stalled() + replicas.forceAdvice())
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(waiting);
        context.explain((why.equals(parked) ? "" : "this node has the group's log, but ") + why + refusal);
    }

    /**
     * Sets the reason why the search for the group has failed in a way that needs an operator, for the status message.
     * An empty reason clears it.
     */
    public void refused(String why) {
        refusal = why.isEmpty() ? "" : "; " + why;
    }

    /** Takes note of the copies that a round of the search has found at the other nodes, by name. */
    public void found(Map<String, StateCopy> copies) {
        newerStateAt = copies.entrySet().stream()
                .filter(node -> replicas.isSupersededBy(node.getValue()))
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder());
    }

    /** Returns the reason why this node's log must not be forced to continue, if another node has a newer state. */
    public Optional<String> newerState() {
        return newerStateAt
                .filter(name -> hasLog())
                .map(name -> name + " has retained a newer state than the logs on disk: see the status of " + name);
    }

    /**
     * Redirects this node to the transport on which the log continues. That is normally the transport that its own log
     * names, but the node tries another transport for a while if a node in a later epoch uses it.
     */
    private void followTransport(long nowNanos) {
        String here = state.mainPath().transport;
        String there = replicas.accepted()
                .filter(other -> other.copy().epoch() > state.epoch() && other.activity() != Activity.PARKED)
                .flatMap(other -> other.sender().addresses().keySet().stream())
                .findFirst()
                .orElse(destination.transport());
        if (!there.isEmpty() && !there.equals(here) && nowNanos >= destination.dueNanos()) {
            destination = new Destination(destination.transport(), nowNanos + suspicionNanos);
            String why = "the group's log continues on transport '" + there + "'";
            if (redirect.isPossible(there)) {
                redirect.to(there, why);
            } else {
                // The node waits, because the transport may not have started yet: services start in any order.
                context.explain(why
                        + ", which this node does not have: configure one with that name; the node waits until then");
            }
        }
    }

    /**
     * Handles a view that the protocol installs while this node is not a member yet. The node becomes a member if the
     * view contains it.
     */
    public void installed(View view) {
        if (stage instanceof Following following) {
            stage = new Following(following.log(), following.replayedIndex(), context.now());
        }
        overwriteWarning.replayed(view);
        if (!view.contains(context.self())) {
            state.replay(view);
        } else if (trustedSources().findAny().isPresent()) {
            context.finish(End.MUST_REJOIN, "this node needs the group's state in place of its own");
        } else if (!renews()) {
            membership.enter(view);
        }
    }

    @Override
    public void joined(View view) {
        stage = new Joined(stage.log());
        readOverdue.clear();
        replicas.freeze(false);
        context.notes().distrust(false);
        context.group().exclusions().recordReturn(context.self().name(), context.now());
    }

    // ---- if the log is too old

    /** See {@link org.consort.spi.protocol.DurableContext#needsSnapshot}. */
    public void needsSnapshot(MemberId from) {
        snapshotSource = context.isServing()
                ? Optional.of(from)
                : findSource(other -> other.sender().id().equals(from));
    }

    private boolean isInLaterEpoch(LogAnnouncement other) {
        return other.copy().epoch() > Math.max(state.epoch(), stage.log().epoch())
                && other.acceptedIndex() == state.lastIndex()
                && (hasLog() || !state.stalled().isEmpty());
    }

    /**
     * Returns a member from which to fetch the state if this node's own state is distrusted. The snapshot on disk may
     * be incomplete, or may contain the fault for which a model has ejected this node.
     */
    private Optional<MemberId> trustedSource() {
        // The announcements of a busy group are always behind the entries that this node has received since its start.
        return trustedSources()
                .max(Comparator.comparingLong(other -> other.copy().index()))
                .filter(other -> other.copy().index() >= readIndex)
                .map(other -> other.sender().id());
    }

    private Stream<LogAnnouncement> trustedSources() {
        return context.notes().isDistrusted() && hasLog() && state.hasProtocol()
                ? sources().filter(other -> other.copy().isMember())
                : Stream.empty();
    }

    private Optional<MemberId> findSource(Predicate<LogAnnouncement> suits) {
        return sources()
                .filter(other -> other.copy().index() >= state.lastIndex() && suits.test(other))
                .map(other -> other.sender().id())
                .findFirst();
    }

    private Stream<LogAnnouncement> sources() {
        return replicas.accepted()
                .filter(other -> other.activity() == Activity.READY)
                .filter(other -> !hasLog() || !state.addressOf(other.sender()).isEmpty());
    }

    /**
     * Stops voting and acknowledging, because the models are about to receive another node's state. If that transfer
     * fails, the next incarnation reads the log again.
     */
    public void beginTransfer() {
        List<byte[]> kept = state.hasProtocol() ? state.durableProtocol().recordsToKeep() : List.of();
        context.enter(Phase.REPLACING);
        stage = new Replacing(stage.log(), kept, state.findView(), copyTail(), stage instanceof Parked);
        replicas.freeze(true);
        stopProtocol();
    }

    /**
     * Returns the reason why the state that the models have received must not replace this node's log, or empty if it
     * may.
     */
    public Optional<String> refusal() {
        return hasLog() && replicas.own().exists() && !replicas.isOwnLogIncluded()
                ? Optional.of("the other node's state lacks committed entries of this node's log")
                : Optional.empty();
    }

    /**
     * Replaces this node's log with a new one, after the models have received another node's state. The argument is the
     * protocol's record that belongs to that state.
     */
    public void caughtUp(byte[] snapshotRecord) {
        if (!(stage instanceof Replacing replaced)) {
            throw new IllegalStateException("no log is being replaced");
        }
        List<byte[]> records = new ArrayList<>(List.of(snapshotRecord));
        if (replicas.own().epoch() == state.epoch()) {
            records.addAll(replaced.kept());
        }
        saveReplacedTail(replaced);
        LOG.info(
                "group={} member={} log=caught-up epoch={} index={}",
                context.name(),
                context.self(),
                state.epoch(),
                state.lastIndex());
        context.enter(Phase.RECOVERING);
        stage = new Following(new OwnLog(replaced.log().epoch(), false), state.lastIndex(), context.now());
        destination = new Destination("", destination.dueNanos());
        replicas.freeze(false);
        try {
            if (!renews()) {
                beginLog(records);
                context.notes().distrust(false);
            }
        } catch (MalformedException e) {
            context.finish(End.MUST_REJOIN, "the snapshot can't replace this node's log: " + e.getMessage());
        }
    }

    /**
     * Saves the undelivered entries of the replaced log as overwritten entries, because the snapshot does not always
     * show whether it includes them. It certainly includes the entries that the group has ordered in the term of this
     * node's last delivered entry, so those need no review.
     */
    private void saveReplacedTail(Replacing replaced) {
        long index = replicas.own().index() + 1;
        long termId = state.lineage().termIdAt(index - 1);
        for (UndeliveredTail.Entry entry : replaced.tail().entries()) {
            if (entry instanceof UndeliveredTail.Ordered ordered) {
                boolean needsDecision = state.lineage().termIdAt(index) != termId
                        && replaced.view().isPresent()
                        && overwriteWarning.overwritten(replaced.view().get(), true);
                save(ordered.block(), index, needsDecision);
            }
            index += entry.indexes();
        }
    }

    /** See {@link org.consort.spi.protocol.DurableContext#overwritten}. */
    public void overwritten(Block block, long firstIndex) {
        save(block, firstIndex, overwriteWarning.overwritten(state.view(), false));
    }

    /** Called when the member ends, after its storage is closed. */
    public void close() {
        overwriteWarning.close();
    }

    private void save(Block block, long firstIndex, boolean needsDecision) {
        EntryFormatter formatter = new EntryFormatter();
        formatter.addSenders(state.view());
        state.machines().all().forEach(model -> formatter.addModel(model.name()));
        storage.overwritten().add(block, firstIndex, formatter, needsDecision);
    }

    // ---- if an operator forces the group

    /** Returns the nodes with logs that this node is in contact with. */
    public Replicas replicas() {
        return replicas;
    }

    /** Returns the entries that this node's log has beyond the applied state. */
    public UndeliveredTail salvage() {
        return state.hasProtocol() ? state.protocol().salvage() : stage.tail();
    }

    /**
     * Stops using the current log, because this node is about to begin the log of a forced group. A log that the
     * protocol can't read is copied aside.
     */
    public void closeLog() {
        stopProtocol();
        if (stage.log().isUnread()) {
            storage.keepCopy();
        }
    }

    /**
     * Marks this node's log as abandoned, because the group was forced to continue with another node's log. This node
     * no longer votes or acknowledges entries, even after a restart.
     */
    public void suspendLog() {
        storage.abandon();
    }

    /** Ends this member with a failure, because {@link #suspendLog} has marked its log as abandoned. */
    public void abandonLog() {
        reader.refuseAbandoned();
    }

    // ---- the progress of the restart

    /**
     * Returns true if this node has a log whose protocol has failed. That protocol is then only used to read the log.
     */
    public boolean hasProtocolFailed() {
        return hasLog()
                && context.status().failureOf(state.stack().factory().type()).isPresent();
    }

    /**
     * Returns true if a failed protocol has finished reading the log and is no longer needed. If it then throws while
     * it stops, its log still counts as readable.
     */
    public boolean isParked() {
        return hasProtocolFailed()
                && (stage instanceof Parked || stage instanceof Replacing replacing && replacing.wasParked());
    }

    /**
     * Returns true if this node's log may have entries beyond the applied state, which a failed or missing protocol
     * can't read.
     */
    public boolean isLogUnread() {
        return hasLog() && stage.log().isUnread();
    }

    /** Returns true if this node is not a member but has the group's log, so that it must not bootstrap a new group. */
    public boolean hasLog() {
        return context.phase() == Phase.RECOVERING || context.phase() == Phase.REPLACING;
    }

    /**
     * Returns true if this node {@link #hasLog has a log}, its models have the state of that log, and it is trying to
     * enter the view.
     */
    public boolean isSeeking() {
        return context.phase() == Phase.RECOVERING && !state.isEpochEnding();
    }

    /** Returns the log that this node has agreed to create, if it had no log when this member started. */
    public FirstLog firstLog() {
        return reader.firstLog();
    }

    /** Returns true if another node has only a log, and this node has retained a later state in memory. */
    public boolean supersedes(StateCopy other) {
        return other.kind() == StateCopy.Kind.LOG
                && other.side().isPresent()
                && !hasLog()
                && reader.hasRetainedSince(
                        other.timeline(),
                        other.epoch(),
                        retained.hasOrigin(other.side().get().origin()));
    }

    /**
     * Like {@link #describe}, for a join request or response. A log states its origin, which lets a group in memory
     * treat it as obsolete, unless this node has also retained a state, which may be newer than the group's.
     */
    public StateCopy describeForJoin() {
        return context.phase() == Phase.RECOVERING && retained.index() == 0
                ? describe().withOrigin(state.lineage().origin())
                : describe();
    }

    /** Describes this node's copy of the state while it is not a member: its log, or else its retained state. */
    public StateCopy describe() {
        return hasLog() && replicas.own().exists() ? replicas.own() : retained.describe();
    }
}
