package org.consort.host.recovery;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.context.ForceAdvice;
import org.consort.host.context.GroupContext;
import org.consort.host.context.LogExtent;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.End;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.membership.Membership;
import org.consort.host.membership.PeerLinks;
import org.consort.host.models.MemberModels;
import org.consort.host.modules.ProtocolStandIn;
import org.consort.host.modules.ResolvedStack;
import org.consort.host.network.FrameOrigin;
import org.consort.host.network.NetworkPath;
import org.consort.host.network.TransportAddress;
import org.consort.host.policy.RecoveryPolicy;
import org.consort.host.policy.RecoveryPolicy.Action;
import org.consort.host.policy.RecoveryPolicy.Decision;
import org.consort.host.state.GroupState;
import org.consort.host.storage.EpochLogFiles;
import org.consort.host.storage.LogStorage;
import org.consort.host.storage.SnapshotFile;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.RecoveryAnnouncement;
import org.consort.host.wire.StateCopy;
import org.consort.host.wire.StateCopy.Kind;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.RecoveredLog;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VoterSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts a group from its members' logs on disk. The steps follow each other in this file:
 *
 * <ol>
 *   <li><b>Read</b> the files of the log. Every member begins here. If there are none, the recovery is over.
 *   <li><b>Restore</b> the models from the newest snapshot.
 *   <li><b>Resume</b> the protocol of the newest epoch on disk, from its records.
 *   <li><b>Find</b> the other nodes that have the log.
 *   <li><b>End</b> the old epochs: their protocols deliver what was committed, and agree on the members that continue.
 *   <li><b>Continue</b> in a new epoch with those members. The old protocols run until all of them have begun it.
 * </ol>
 *
 * <p>The search for a running group continues at the same time, and whichever succeeds first counts. See {@code
 * docs/internals/adr/0058-fixed-voters.md}. Group's thread.
 */
public final class GroupRecovery implements RecoveringEpoch.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRecovery.class);

    /** How far the recovery has come. */
    private enum Step {
        /** There is no log to recover from, or it is not needed any more. */
        NOTHING,
        /** The files are read and the models restored. */
        READING,
        /** The recovered machines run, and look for those of the other members. */
        SEEKING,
        /** The machines are closed, and another node sends a snapshot that replaces the log. */
        CATCHING_UP,
        /** The group runs again. The old machines serve members that have yet to see that. */
        SERVING
    }

    /**
     * How an epoch ended.
     *
     * @param view the first view of the next epoch
     * @param changed true if the stack was changed, false if the epoch was recovered
     */
    private record Ending(View view, boolean changed) {}

    /** What is left of a log that a snapshot replaces. */
    private record ReplacedLog(LogExtent extent, long epoch, byte[] vote) {}

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final MemberModels models;
    private final LogStorage storage;
    private final PeerLinks peers;
    private final Consumer<String> onAddress;
    private final LogReader reader;

    private final RecoveryTransport transport;
    private final List<RecoveringEpoch> recoveringEpochs = new ArrayList<>();
    private final long retryNanos;
    private Step step = Step.NOTHING;
    private Optional<Ending> ending = Optional.empty();

    /** The log that this node has given up in order to join. */
    private Optional<LogExtent> ignoredLog = Optional.empty();
    /** The log's own stack, if the log ends with a change to a stack in memory. See {@code docs/internals/adr/0055-leaving-durable-storage.md}. */
    private Optional<ProtocolStack> durableStack = Optional.empty();

    private long waitsSinceNanos = Long.MAX_VALUE;
    private Optional<ReplacedLog> replacedLog = Optional.empty();
    private long behindSinceNanos = Long.MAX_VALUE;
    private long neededSinceNanos = Long.MAX_VALUE;
    private boolean isRecoveredElsewhere;
    /** A node on a line that was forced past this node's log; empty if none is known. */
    private String supersededBy = "";

    private long line;
    private long nextAnnouncementNanos = Long.MIN_VALUE;

    /** @param onAddress receives the addresses of former members that are found on disk */
    public GroupRecovery(
            MemberContext context,
            GroupState state,
            Membership membership,
            MemberModels models,
            LogStorage storage,
            PeerLinks peers,
            Consumer<String> onAddress,
            TransportRedirect redirect) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.models = models;
        this.storage = storage;
        this.peers = peers;
        this.onAddress = onAddress;
        this.reader = new LogReader(context, storage);

        this.transport = new RecoveryTransport(context, state, redirect);
        this.retryNanos = context.settings().timing().joinRetryNanos() / 2;
    }

    // ---- 1. read

    /** The first step of every member, whatever stack is configured: what counts is the stack that the group had, and the log names it. */
    public void begin() {
        ignoredLog = context.notes().takeIgnoredLog();
        line = ignoredLog.map(LogExtent::line).orElse(0L);
        ignoredLog.ifPresent(log -> context.useDisk(log.disk()));
        if (ignoredLog.isEmpty()) {
            step = Step.READING;
            // After all that the previous incarnation has yet to write: snapshots on one executor, and
            // records on the other.
            GroupContext.GroupExecutors executors = context.executors();
            executors.transfer().execute(() -> executors.storage().execute(() -> reader.read(this::logRead)));
        }
    }

    // ---- 2. restore

    private void logRead(Optional<LogReader.Found> found) {
        if (found.isEmpty()) {
            step = Step.NOTHING;
            return;
        }
        GroupSnapshot.Head newest = found.get().head();
        if (transport.redirectIfElsewhere(newest)) {
            return;
        }
        line = newest.view().line();
        boolean usesSpare = state.retained().logFound(newest)
                && context.group().isLogUnreadable(newest.stack().protocol());
        state.retained().makeRoom();

        context.explain("this node is restoring the state of its models from its log");
        EpochLogFiles files = found.get().files();
        LOG.info(
                "group={} member={} log=found dir={} epoch={} index={} bytes={}",
                context.name(),
                context.self(),
                storage.disk().where(),
                newest.epoch(),
                newest.lastIndex(),
                files.bytes());
        models.restore(
                machines -> usesSpare
                        ? state.retained().restore(machines)
                        : SnapshotFile.read(
                                storage.disk(), files.snapshotFile(), in -> GroupSnapshot.restore(in, machines)),
                head -> restored(files, head, usesSpare),
                e -> context.finish(End.FAILED, "the state in this node's log can't be restored: " + e));
    }

    // ---- 3. resume the protocol

    private void restored(EpochLogFiles files, GroupSnapshot.Head head, boolean isSpare) {
        step = Step.SEEKING;
        Optional<String> missing = isSpare ? state.adoptRetained(head) : state.adopt(head);
        if (missing.isPresent()) {
            context.finish(
                    End.FAILED,
                    "the group can't be recovered from this node's log: " + missing.get()
                            + ". Install what wrote the log");
            return;
        }
        try {
            resume(files, head);
        } catch (MalformedException e) {
            context.finish(
                    End.FAILED,
                    "the records in " + storage.disk().where() + " are intact, but can't be decoded: " + e.getMessage()
                            + "; was a log file deleted, or were they written by another version?");
        }
    }

    private void resume(EpochLogFiles files, GroupSnapshot.Head head) {
        RecoveringEpoch recovering =
                create(!context.group().isLogUnreadable(head.stack().protocol()));
        Protocol machine = recovering.machine();
        recovering.setLog(storage.reopen(files, machine));
        if (!isLogUnread()) {
            files.replay(machine::recovered);
            start(recovering);
        }
        if (recovering.isReadOnly()) {
            storage.end();
        }
        // If this fails, it should do so before a forced change relies on it.
        machine.salvage();
        head.view().members().stream()
                .flatMap(member -> TransportAddress.of(member).stream())
                .forEach(address -> onAddress.accept(address.seenFrom(state.mainPath().transport)));
    }

    private void start(RecoveringEpoch recovering) {
        EpochStart start =
                new EpochStart(state.epoch(), state.view(), state.lastIndex() + 1, List.of(), false, state.voters());
        recovering.machine().resume(start, context.now());
        recovering.returned(context.introduction(), context.now());
    }

    /** @param runs false for a machine that does nothing */
    private RecoveringEpoch create(boolean runs) {
        ResolvedStack stack = state.stack();
        RecoveringEpoch recovering = new RecoveringEpoch(context, peers, this, state.epoch(), hasProtocolFailed());
        MemberId voter = new MemberId(context.self().name(), context.voterId().disk());
        recovering.setMachine(
                runs
                        ? context.guard().create(stack.factory(), stack.settings(), voter, recovering)
                        : new ProtocolStandIn.Machine());
        recoveringEpochs.add(recovering);
        return recovering;
    }

    // ---- 4. find the other nodes

    /** @param readySinceNanos empty if this node has no sponsor; {@link Long#MAX_VALUE} while it catches up; else since when it waits for its view */
    public void tick(long nowNanos, Optional<Long> readySinceNanos) {
        if (step == Step.SEEKING && context.phase() == Phase.JOINING) {
            explain();
        }
        transport.tick(nowNanos);
        if (context.phase() != Phase.MEMBER || state.stalled().isEmpty()) {
            neededSinceNanos = Long.MAX_VALUE;
        } else if (state.excluded().isPresent()
                || state.voters().ids().isEmpty()
                        && context.voterId().disk() != context.self().incarnation()) {
            // An excluded member can't vote, nor can one whose new log has not begun. With its log on disk, it can.
            voterHasLog(context.self().name(), nowNanos);
        }
        if (ignoredLog.isPresent() && context.phase() == Phase.JOINING) {
            rereadLogIfNotAdmitted(nowNanos, readySinceNanos);
        }
        if ((!recoveringEpochs.isEmpty() || hasLog()) && nowNanos >= nextAnnouncementNanos) {
            nextAnnouncementNanos = nowNanos + retryNanos;
            announce(nowNanos);
        }
    }

    private void announce(long nowNanos) {
        List<Long> epochs = recoveringEpochs.stream()
                .filter(each -> !each.isReadOnly())
                .map(RecoveringEpoch::epoch)
                .toList();
        ByteWriter body = new RecoveryAnnouncement(
                        context.introduction(),
                        epochs,
                        line,
                        state.lineage().timeline(),
                        recoveredLog().map(RecoveredLog::base))
                .write(new ByteWriter());
        peers.broadcast(FrameKind.RECOVERY_ANNOUNCEMENT, body, nowNanos);
    }

    /** A process announces that it has a log. Returns true if this node has to {@linkplain #beginCatchUp catch up} from there. */
    public boolean onLogAnnounced(MemberId from, NetworkPath path, ByteReader in, long nowNanos) {
        RecoveryAnnouncement announcement = RecoveryAnnouncement.read(in);
        Member is = announcement.sender();
        if (!is.id().equals(from)) {
            throw new MalformedException("a recovery announcement of " + is.id() + " sent by " + from);
        }
        if (context.phase() == Phase.MEMBER
                && !state.view().contains(from)
                && (state.voters().ids().contains(VoterId.of(is))
                        || state.view().member(is.name()).isPresent())) {
            voterHasLog(is.name(), nowNanos);
        }

        isRecoveredElsewhere |= announcement.base().isPresent();
        if (recoveringEpochs.isEmpty()) {
            return false;
        }
        peers.lease(
                from,
                path,
                is.addresses().getOrDefault(path.transport, ""),
                nowNanos + 4 * context.settings().timing().suspicionNanos());
        if (step == Step.SEEKING) {
            transport.follow(is, announcement.newest());
        }
        // After a disk has gone back in time, one epoch can have two histories.
        boolean isForked = step == Step.SEEKING
                && announcement.newest() == state.epoch()
                && announcement.base().isPresent()
                && announcement.timeline() != state.lineage().timeline();
        for (RecoveringEpoch recovering : recoveringEpochs) {
            if (announcement.epochs().contains(recovering.epoch()) && !isForked) {
                recovering.returned(is, nowNanos);
            }
        }
        return !isForked && isBehind(announcement, nowNanos);
    }

    /** A blocked member can meet a voter that is not a member only through their logs. It ends, and its next incarnation reads its log. */
    private void voterHasLog(String voter, long nowNanos) {
        if (RecoveryPolicy.decide(state.describe(), voter, StateCopy.log(0)).action() == Action.RECOVER) {
            neededSinceNanos = Math.min(neededSinceNanos, nowNanos);
            if (nowNanos - neededSinceNanos > context.settings().timing().suspicionNanos()) {
                context.finish(
                        End.RENEWED,
                        "the group can't continue (" + state.stalled() + ") without the log of " + voter
                                + ": this member recovers from its own log");
            }
        }
    }

    /** Another node has this copy. If it supersedes this node's log, the entries of a recovered group would be lost. */
    public void onOtherCopy(MemberId node, StateCopy copy) {
        if (isSeeking()
                && RecoveryPolicy.isSuperseded(StateCopy.log(state.view().line()), copy)) {
            supersededBy = node.name();
        } else if (supersededBy.equals(node.name()) && copy.line() == line && isSeeking()) {
            context.finish(End.RENEWED, supersededBy + " stopped before the forced change was on its disk");
        }
    }

    /** Whether this node has lacked the beginning of another node's log for a while. Until then, a third one may send the missing entries. */
    private boolean isBehind(RecoveryAnnouncement other, long nowNanos) {
        Optional<RecoveredLog> own = recoveredLog();
        if (own.isEmpty()
                || other.base().isEmpty()
                || other.line() != line
                || other.newest() < state.epoch()
                || other.newest() == state.epoch()
                        && own.get().reaches(other.base().get())) {
            return false;
        }
        behindSinceNanos = Math.min(behindSinceNanos, nowNanos);
        return nowNanos - behindSinceNanos > context.settings().timing().suspicionNanos() / 2;
    }

    /** The log of the newest epoch, if this node can send or receive a snapshot of it now. */
    public Optional<RecoveredLog> recoveredLog() {
        return isSeeking()
                        && durableStack.isEmpty()
                        && state.missingModel().isEmpty()
                        && last().epoch() == state.epoch()
                        && !last().isReadOnly()
                ? last().machine().recoveredLog()
                : Optional.empty();
    }

    /** Stops voting and acknowledging until {@link #caughtUp}. If that never comes, the next incarnation reads the log again. */
    public void beginCatchUp() {
        byte[] vote = recoveredLog().orElseThrow().voteRecord();
        last().machine().deliverCommitted();
        replacedLog = Optional.of(new ReplacedLog(extent(), state.epoch(), vote));
        ending = Optional.empty();
        durableStack = Optional.empty();
        step = Step.CATCHING_UP;
        storage.end();
        close();
    }

    /** The models have another node's state, to which this record of the protocol belongs. The old log stays until the new one is stable. */
    public void caughtUp(byte[] checkpoint) {
        ReplacedLog old = replacedLog.orElseThrow();
        LOG.info(
                "group={} member={} log=caught-up epoch={} index={}",
                context.name(),
                context.self(),
                state.epoch(),
                state.lastIndex());
        if (!isSuperseded(old.extent())) {
            preserve(old.extent());
        }
        step = Step.SEEKING;
        beginLog(old.epoch() == state.epoch() ? List.of(checkpoint, old.vote()) : List.of(checkpoint));
        storage.closeOlder();
    }

    /** A node whose forced line has replaced the log of this node; empty if none is known. */
    public String supersededBy() {
        return isSeeking() ? supersededBy : "";
    }

    public boolean isCatchingUp() {
        return step == Step.CATCHING_UP;
    }

    private void explain() {
        RecoveringEpoch present = last();
        String refusal = context.notes().refusal();
        if (refusal.isEmpty() && !supersededBy.isEmpty()) {
            refusal = "the group was forced to continue without it. This node waits until " + supersededBy
                    + " can admit it. If the forced group is lost, restart this node";
        }
        if (!refusal.isEmpty()) {
            context.explain("this node has the group's log up to epoch " + present.epoch() + ", but " + refusal);
            return;
        }
        if (present.isReadOnly()) {
            context.explain("this node keeps the group's log, and waits for a running member. "
                    + (isLogUnread() ? "Don't restart it, because the protocol can't read the log. " : "")
                    + "If there is no member, install a corrected bundle, or continue with another durable protocol, for example: consort shell \"stack set "
                    + context.name() + " quorum storage=durable --force\"");
            return;
        }
        if (durableStack.isPresent()) {
            context.explain("this node's log ends with the change to the stack '" + state.namedStack()
                    + "', which keeps no log, so it waits for a running member. Start all nodes. If none of them is a"
                    + " member then, continue with the state at that change, without the later entries: "
                    + new ForceAdvice(context.name(), durableStack.get()).command());
            return;
        }
        context.explain("this node has the group's log up to epoch " + present.epoch()
                + " and is recovering the group with the other nodes that have it: "
                + (present.stalled().isEmpty() ? "" : present.stalled() + "; ")
                + "it does not found a new group while it has this log. A node that is back without its log has not"
                + " returned. "
                + new ForceAdvice(context.name(), state.namedStack()).text(Set.of(), Set.of()));
    }

    // ---- 5. end the old epochs

    /** Handles a frame of an epoch. Returns true if it was for one of the recovered machines. */
    public boolean frame(FrameOrigin frame, Slab slab, int offset, int length) {
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            RecoveringEpoch recovering = recoveringEpochs.get(i);
            if (frame.epoch() == (int) recovering.epoch()) {
                if (supersededBy.isEmpty() || step == Step.SERVING) {
                    recovering.frame(frame.from(), slab, offset, length);
                }
                return true;
            }
        }
        return false;
    }

    public void burstEnd(long nowNanos) {
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            recoveringEpochs.get(i).burstEnd(nowNanos);
        }
    }

    public void deadline(long nowNanos) {

        for (int i = 0; i < recoveringEpochs.size(); i++) {
            recoveringEpochs.get(i).deadline(nowNanos);
        }
    }

    public long nextDeadlineNanos() {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            next = Math.min(next, recoveringEpochs.get(i).nextDeadlineNanos());
        }
        return next;
    }

    @Override
    public void deliver(RecoveringEpoch by, Block block, long firstIndex) {
        if (block.level() == Delivery.ATOMIC && ending.isEmpty()) {
            state.replay(block, firstIndex, by.epoch());
            ResolvedStack before = state.stack();
            if (state.followChange()) {
                durableStack = Optional.of(before.over(""))
                        .filter(stack -> state.stack().isInMemory());
                ending = Optional.of(new Ending(state.view(), true));
            }
        }
    }

    @Override
    public void installed(RecoveringEpoch by, View view) {
        if (ending.isEmpty()) {
            state.replay(view);
        }
    }

    @Override
    public void voters(VoterSet voters) {
        if (ending.isEmpty()) {
            state.replay(voters);
        }
    }

    @Override
    public void overwrites(boolean areCommitted) {
        storage.preserve(line, areCommitted);
    }

    @Override
    public void ended(RecoveringEpoch by, View view) {
        if (ending.isEmpty()) {
            ending = Optional.of(new Ending(view, false));
        }
    }

    /** True between the last entry of an epoch and {@link #advance}. */
    public boolean isEnding() {
        return ending.isPresent();
    }

    // ---- 6. continue in a new epoch

    /** Continues with the next epoch if the current one has ended. Returns true if it did. */
    public boolean advance() {
        if (ending.isEmpty()) {
            return false;
        }
        View next = ending.get().view();
        boolean changed = ending.get().changed();
        ending = Optional.empty();
        if (!last().isReadOnly()) {
            last().machine().stop().forEach(block -> block.slab().release());
        }
        state.advanceEpoch();
        storage.end();
        if (!state.isOnGroupTransport()) {
            transport.followLog();
        } else if (changed && durableStack.isPresent()) {
            // The group may have ordered entries since, or may still be running.
            LOG.info("group={} member={} log=ends stack=\"{}\"", context.name(), context.self(), state.namedStack());
        } else if (changed) {
            beginLog(List.of());
        } else if (next.contains(context.self())) {
            step = Step.SERVING;
            LOG.info("group={} member={} log=resumed epoch={}", context.name(), context.self(), state.epoch());
            membership.resume(next);
        } else {
            state.replay(next);
            beginLog(List.of());
        }
        return true;
    }

    /**
     * Recovers the present epoch, which began without this incarnation, and of which this node has no log yet.
     *
     * @param records none if this node has followed the previous epoch to its end
     */
    private void beginLog(List<byte[]> records) {
        ResolvedStack stack = state.stack();
        RecoveringEpoch recovering = create(!hasProtocolFailed());
        if (recovering.isReadOnly()) {
            return;
        }
        Protocol machine = recovering.machine();
        storage.open(stack.factory(), stack.settings(), machine, records.isEmpty())
                .ifPresent(recovering::setLog);
        records.forEach(record -> machine.recovered(Slab.of(ByteBuffer.wrap(record)), 0, record.length));
        start(recovering);
        nextAnnouncementNanos = context.now();
        behindSinceNanos = Long.MAX_VALUE;
    }

    /** Every member of the view has durably begun the current epoch, so the old machines are not needed any more. */
    public void retire() {
        close();
        step = Step.NOTHING;
    }

    public void close() {
        recoveringEpochs.forEach(recovering -> recovering.machine().close());
        recoveringEpochs.clear();
    }

    // ---- if the group is running already

    /**
     * A running group admits this node. The node joins with a new incarnation, since the current one may have been in a
     * view meanwhile, as a recovered member. Returns true if this member ends for that.
     */
    public boolean yieldToRunningGroup() {
        if (step != Step.SEEKING) {
            return false;
        }
        if (ending.isEmpty() && !last().isReadOnly()) {
            last().machine().deliverCommitted();
        }
        if (context.phase() == Phase.JOINING) {
            rejoin("the group is running; this node joins it");
        }
        return true;
    }

    /** The next incarnation joins without the log, but with the state that this one has recovered from it. */
    private void rejoin(String why) {
        if (ending.isEmpty() && state.isDurable() && !last().isReadOnly()) {
            state.retained().retain(state, line);
        }
        context.notes().ignoreLog(extent());
        context.finish(End.RENEWED, why);
    }

    private LogExtent extent() {
        LogExtent known = state.logExtent(line, ending.isEmpty() ? salvage() : UndeliveredTail.NONE);
        return isLogUnread()
                ? new LogExtent(known.disk(), line, known.timeline(), known.committedIndex(), Long.MAX_VALUE - 1)
                : known;
    }

    /** Whether this node may join a group of this line, and what happens to its log. */
    public Decision onJoining(long otherLine) {
        return RecoveryPolicy.decide(describe(), "its sponsor", new StateCopy(Kind.ACTIVE, false, otherLine, 0, 0));
    }

    /**
     * This member comes into the group by joining. Its old log may be deleted only if the group's history contains all of it. Otherwise it may be the
     * last copy of acknowledged entries.
     */
    public void archiveIfSuperseded(long joined) {
        ignoredLog.ifPresent(log -> {
            if (onJoining(joined).action() != Action.JOIN) {
                storage.setAside(line, "the group was forced to continue without this node's log");
            } else if (isSuperseded(log)) {
                if (state.stack().isInMemory()) {
                    storage.dropAll();
                }
            } else if (state.stack().isInMemory()) {
                storage.setAside(line, "the group has continued in memory without the last entries of this node's log");
            } else {
                preserve(log);
            }
        });
    }

    private boolean isSuperseded(LogExtent log) {
        return state.lineage().contains(log.timeline(), log.lastIndex());
    }

    private void preserve(LogExtent log) {
        storage.preserve(line, !state.lineage().contains(log.timeline(), log.committedIndex()));
    }

    /**
     * Ends this member if no other member admits it for a long time, so that the next incarnation reads the log again.
     * The group that it was to join may be gone, or unable to continue even to admit it, and then the log may be
     * needed.
     */
    private void rereadLogIfNotAdmitted(long nowNanos, Optional<Long> readySinceNanos) {
        long limit = (isRecoveredElsewhere && readySinceNanos.isEmpty() ? 1 : 4)
                * context.settings().timing().suspicionNanos();
        long waits = readySinceNanos.orElse(Math.min(waitsSinceNanos, nowNanos));
        waitsSinceNanos = waits;
        if (waits != Long.MAX_VALUE && nowNanos - waits >= limit) {
            context.finish(End.RENEWED, "no member is admitting this node any more; it reads its log again");
        }
    }

    // ---- if an operator forces the group

    /** What the log of this node has after the entries that it could recover. */
    public UndeliveredTail salvage() {
        return durableStack.isPresent()
                ? UndeliveredTail.NONE
                : last().machine().salvage();
    }

    /** An operator forces the group to continue in this view, with what this node has. */
    public void continueForced(View forced) {
        if (isLogUnread()) {
            storage.keepCopy(line, "the group was forced to continue although the protocol can't read this node's log");
        }
        ending = Optional.of(new Ending(forced, false));
    }

    // ---- how far the recovery has come

    /** Whether this node has a log of a protocol that has failed. That protocol only reads it. */
    public boolean hasProtocolFailed() {
        return step == Step.SEEKING
                && context.status().failureOf(state.stack().factory().type()).isPresent();
    }

    /** Whether this node's log may have entries after its state that a failed protocol can't read. */
    public boolean isLogUnread() {
        return step == Step.SEEKING && last().isReadOnly() && last().isUnread();
    }

    /** True until this node knows what it has on disk. Meanwhile it does not look for the group. */
    public boolean isReading() {
        return step == Step.READING;
    }

    /** True if this node is in no group but has the log of one, so that it must not found another. */
    public boolean hasLog() {
        return context.phase() == Phase.JOINING
                && (step == Step.SEEKING || step == Step.CATCHING_UP || ignoredLog.isPresent());
    }

    /** True while this node looks for members that have the group's log, too. */
    public boolean isSeeking() {
        return context.phase() == Phase.JOINING && step == Step.SEEKING && ending.isEmpty();
    }

    /** True if this member came into the group by recovery, and other members may still need its old machines. */
    public boolean isServing() {
        return step == Step.SERVING;
    }

    /** What this node has while it is not a member. That may be a log that it has given up in order to join. */
    public StateCopy describe() {
        return line == 0 ? state.retained().describe() : StateCopy.log(line);
    }

    private RecoveringEpoch last() {
        return recoveringEpochs.get(recoveringEpochs.size() - 1);
    }
}
