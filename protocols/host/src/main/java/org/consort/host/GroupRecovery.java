package org.consort.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.LocalMember.End;
import org.consort.host.epochs.FrameOrigin;
import org.consort.host.epochs.ResolvedStack;
import org.consort.host.network.NetworkPath;
import org.consort.host.peers.Peer;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.RecoveryAnnouncement;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.UndeliveredTail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a group from its members' logs. The search for a running group continues at the same time, and whichever succeeds first counts.
 * See {@code docs/adr/0012-recovering-a-group.md}. Group's thread.
 */
final class GroupRecovery implements RecoveringEpoch.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRecovery.class);

    /** How far the recovery has come. */
    private enum Step {
        /** There is no log to recover from, or it is not needed any more. */
        NOTHING,
        /** The files are read and the models restored. */
        READING,
        /** The recovered machines run, and look for those of the other members. */
        SEEKING,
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

    private final LocalMember local;
    private final LogReplay reader;
    private final RecoveryTrigger trigger;
    private final RecoveryTransport transport;
    private final List<RecoveringEpoch> recoveringEpochs = new ArrayList<>();
    private final long retryNanos;
    private Step step = Step.NOTHING;
    private Optional<Ending> ending = Optional.empty();
    private boolean restoring;
    private boolean spent;
    private long waitsSinceNanos = Long.MAX_VALUE;
    private long line;
    private long nextSayNanos = Long.MIN_VALUE;

    GroupRecovery(LocalMember local) {
        this.local = local;
        this.reader = new LogReplay(local);
        this.trigger = new RecoveryTrigger(local);
        this.transport = new RecoveryTransport(local);
        this.retryNanos = local.host.settings().timing().joinRetryNanos() / 2;
    }

    /** The first step of every member, whatever stack is configured: what counts is the stack that the group had, and the log names it. */
    void begin() {
        line = local.host.group().notes.takeWithout();
        spent = line != 0;
        if (!spent) {
            step = Step.READING;
            // After all that the previous incarnation has yet to write: a snapshot is written on one executor and
            // published on the other.
            GroupContext.GroupExecutors executors = local.host.executors();
            executors.transfer().execute(() -> executors.storage().execute(() -> reader.read(this::found)));
        }
    }

    /** True until this node knows what it has on disk. Meanwhile it does not look for the group. */
    boolean isReading() {
        return step == Step.READING;
    }

    /** True while another thread works on the models. */
    boolean isRestoring() {
        return restoring;
    }

    /** True if this node is in no group but has the log of one, so that it must not found another. */
    boolean hasLog() {
        return local.phase() == LocalMember.Phase.JOINING && (step == Step.SEEKING || spent);
    }

    /** True while this node looks for members that have the group's log, too. */
    boolean isSeeking() {
        return local.phase() == LocalMember.Phase.JOINING && step == Step.SEEKING && ending.isEmpty();
    }

    /** What the log of this node has behind the entries that it could recover. */
    UndeliveredTail salvage() {
        return last().machine().salvage();
    }

    /** An operator forces the group to go on in this view, with what this node has. */
    void goOn(View forced) {
        ending = Optional.of(new Ending(forced, false));
    }

    private RecoveringEpoch last() {
        return recoveringEpochs.get(recoveringEpochs.size() - 1);
    }

    /** True if this member came into the group by recovery, and other members may still need its old machines. */
    boolean isServing() {
        return step == Step.SERVING;
    }

    /** Why this node must not join a group of this line: its log belongs to another one. */
    Optional<String> clash(long otherLine) {
        return RecoveryNotes.clash(line, otherLine, local.storage.disk().where());
    }

    /**
     * This member comes into the group by joining. A log that an operator's forced change made void is set aside, since it may hold what
     * nobody else knows.
     */
    void comesInto(long joined) {
        if (spent && joined != line) {
            local.storage.setAside(line);
        }
    }

    /** The line of the log that this node has, or has given up in order to join; 0 for none. */
    long line() {
        return line;
    }

    // ---- reading

    private void found(List<LogReplay.Found> found) {
        if (found.isEmpty()) {
            step = Step.NOTHING;
            return;
        }
        GroupSnapshot.Head newest = found.get(found.size() - 1).head();
        if (transport.goesWhere(newest)) {
            return;
        }
        line = newest.view().line();
        local.renewModels();
        local.explain("this node restores the state of its models from its log");
        restoring = true;
        reader.restore(found, this::restored);
    }

    private void restored(List<LogReplay.Found> found) {
        restoring = false;
        step = Step.SEEKING;
        Optional<String> missing =
                local.membership.adopt(found.get(found.size() - 1).head());
        if (missing.isPresent()) {
            local.finish(End.FAILED, "the group can't be recovered from the log of this node: " + missing.get());
            return;
        }
        try {
            for (int i = 0; i < found.size(); i++) {
                goOn(found.get(i), i == found.size() - 1);
            }
        } catch (MalformedException e) {
            local.finish(
                    End.FAILED,
                    "the records in " + local.storage.disk().where() + " are whole, but make no sense: "
                            + e.getMessage() + "; were they written by another version?");
        }
    }

    private void goOn(LogReplay.Found found, boolean isPresent) {
        GroupSnapshot.Head head = found.head();
        Optional<Member> self = RecoveringEpoch.standsFor(head.view(), local.self);
        ResolvedStack stack = local.membership.stackOf(head.stack()).orElseThrow();
        if (self.isEmpty()) {
            throw new IllegalStateException("a log of a group that this node was not in: " + head.view());
        }
        RecoveringEpoch recovering = new RecoveringEpoch(local, this, head.epoch());
        Protocol machine = stack.factory().create(stack.settings(), self.get().id(), recovering);
        recovering.runs(machine);
        recovering.keeps(local.storage.reopen(found.files(), machine, isPresent));
        recoveringEpochs.add(recovering);
        found.files().replay(machine::recovered);
        machine.resume(new EpochStart(head.epoch(), head.view(), head.lastIndex() + 1, List.of(), false), local.now());
        if (!isPresent) {
            machine.stop().forEach(block -> block.slab().release());
        }
        recovering.returned(local.joiner.introduction(), local.now());
        head.view().members().stream()
                .flatMap(member -> LocalMember.addressesOf(member).stream())
                .forEach(address -> local.joiner.learn(address.seenFrom(local.paths.main().transport)));
    }

    // ---- other nodes

    void tick(long nowNanos) {
        if (step == Step.SEEKING && local.phase() == LocalMember.Phase.JOINING) {
            explain();
        }
        transport.tick(nowNanos);
        if (spent && local.phase() == LocalMember.Phase.JOINING) {
            backToTheLog(nowNanos);
        }
        if (!recoveringEpochs.isEmpty() && nowNanos >= nextSayNanos) {
            nextSayNanos = nowNanos + retryNanos;
            say(nowNanos);
        }
    }

    /**
     * Ends this member if no other lets it in for long, so that the next incarnation reads the log again. The group that it was to join may
     * be gone, or unable to continue even to admit it, and then the log may be needed.
     */
    private void backToTheLog(long nowNanos) {
        long limit = 4 * local.host.settings().timing().suspicionNanos();
        long waits =
                local.joiner.receiver().map(StateReceiver::readySinceNanos).orElse(Math.min(waitsSinceNanos, nowNanos));
        waitsSinceNanos = waits;
        if (waits != Long.MAX_VALUE && nowNanos - waits >= limit) {
            local.finish(End.RENEWED, "no member lets this node in any more; it reads its log again");
        }
    }

    private void say(long nowNanos) {
        List<Long> epochs =
                recoveringEpochs.stream().map(RecoveringEpoch::epoch).toList();
        ByteWriter body = new RecoveryAnnouncement(local.joiner.introduction(), epochs).write(new ByteWriter());
        for (Peer peer : local.peers.all()) {
            if (peer.outUp) {
                local.sender.send(peer.id, FrameKind.RECOVERY_ANNOUNCEMENT, body, nowNanos);
            }
        }
    }

    /** A process announces that it has the log of its member. */
    void heard(MemberId from, NetworkPath path, ByteReader in, long nowNanos) {
        RecoveryAnnouncement announcement = RecoveryAnnouncement.read(in);
        Member is = announcement.who();
        if (!is.id().equals(from)) {
            throw new MalformedException("a recovery announcement of " + is.id() + " sent by " + from);
        }
        trigger.met(is, nowNanos);
        if (recoveringEpochs.isEmpty()) {
            return;
        }
        local.peers.lease(
                from,
                path,
                is.addresses().getOrDefault(path.transport, ""),
                nowNanos + 4 * local.host.settings().timing().suspicionNanos());
        if (step == Step.SEEKING) {
            transport.follow(is, announcement.newest());
        }
        for (RecoveringEpoch recovering : recoveringEpochs) {
            if (announcement.epochs().contains(recovering.epoch())) {
                recovering.returned(is, nowNanos);
            }
        }
    }

    private void explain() {
        RecoveringEpoch present = last();
        String refusal = local.host.group().notes.refusal();
        if (!refusal.isEmpty()) {
            local.explain("this node has the group's log up to epoch " + present.epoch() + ", but " + refusal);
            return;
        }
        local.explain("this node has the group's log up to epoch " + present.epoch()
                + " and recovers the group with the nodes that have it too: "
                + (present.stalled().isEmpty() ? "" : present.stalled() + "; ")
                + "it founds no other group while it has this log. " + local.membership.forceAdvice());
    }

    // ---- the group's thread

    /** Handles a frame of an epoch. Returns true if it was for one of the recovered machines. */
    boolean frame(FrameOrigin frame, Slab slab, int offset, int length) {
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            RecoveringEpoch recovering = recoveringEpochs.get(i);
            if (frame.epoch() == (int) recovering.epoch()) {
                recovering.frame(frame.from(), slab, offset, length);
                return true;
            }
        }
        return false;
    }

    void burstEnd(long nowNanos) {
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            recoveringEpochs.get(i).burstEnd(nowNanos);
        }
    }

    void deadline(long nowNanos) {
        trigger.look();
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            recoveringEpochs.get(i).deadline(nowNanos);
        }
    }

    long nextDeadlineNanos() {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < recoveringEpochs.size(); i++) {
            next = Math.min(next, recoveringEpochs.get(i).machine().nextDeadlineNanos());
        }
        return next;
    }

    /** Continues with the next epoch if the current one has ended. Returns true if it did. */
    boolean advance(long nowNanos) {
        if (ending.isEmpty()) {
            return false;
        }
        View next = ending.get().view();
        boolean changed = ending.get().changed();
        ending = Optional.empty();
        last().machine().stop().forEach(block -> block.slab().release());
        local.membership.endsEpoch();
        local.storage.end();
        if (!local.membership.isHere()) {
            transport.goesOn();
        } else if (changed) {
            stepIn(next, nowNanos);
        } else if (next.contains(local.self)) {
            step = Step.SERVING;
            LOG.info("group={} member={} log=resumed epoch={}", local.name(), local.self, local.membership.epoch());
            local.membership.become(next);
        } else if (RecoveringEpoch.standsFor(next, local.self).isPresent()) {
            local.membership.replay(next);
            stepIn(next, nowNanos);
        } else {
            excluded(last(), "the others continued without this node");
        }
        return true;
    }

    /** The next epoch began, or was to begin, with an earlier incarnation of this node's member. So it has to be ended, too. */
    private void stepIn(View view, long nowNanos) {
        long epoch = local.membership.epoch();
        ResolvedStack stack = local.membership.stack();
        RecoveringEpoch recovering = new RecoveringEpoch(local, this, epoch);
        MemberId was = RecoveringEpoch.standsFor(view, local.self).orElseThrow().id();
        Protocol machine = stack.factory().create(stack.settings(), was, recovering);
        recovering.runs(machine);
        local.storage.open(stack, machine, true).ifPresent(recovering::keeps);
        recoveringEpochs.add(recovering);
        machine.resume(new EpochStart(epoch, view, local.applier.lastIndex() + 1, List.of(), false), nowNanos);
        recovering.returned(local.joiner.introduction(), local.now());
        nextSayNanos = nowNanos;
    }

    @Override
    public void deliver(RecoveringEpoch by, Block block, long firstIndex) {
        if (block.level() == Delivery.ATOMIC && ending.isEmpty()) {
            local.applier.deliver(block, firstIndex, by.epoch());
            if (local.membership.followChange()) {
                ending = Optional.of(new Ending(local.view(), true));
            }
        }
    }

    @Override
    public void installed(RecoveringEpoch by, View view) {
        if (ending.isEmpty()) {
            local.membership.replay(view);
        }
    }

    @Override
    public void excluded(RecoveringEpoch by, String why) {
        if (ending.isPresent()) {
            return;
        }
        // The group is running, or other nodes have its log: this node must not found another.
        local.host.group().notes.joinWithout(line);
        local.finish(End.RENEWED, "the log of this node's earlier incarnation ends without it: " + why);
    }

    @Override
    public void ended(RecoveringEpoch by, View view) {
        if (ending.isEmpty()) {
            ending = Optional.of(new Ending(view, false));
        }
    }

    /** True between the last entry of an epoch and {@link #advance}. */
    boolean isEnding() {
        return ending.isPresent();
    }

    /** Every member of the view has begun the current epoch for good, so the old machines are not needed any more. */
    void retire() {
        close();
        step = Step.NOTHING;
    }

    /**
     * A running group lets this node in. The node joins with a new incarnation, since the current one may have been in a view meanwhile, as
     * a recovered member. Returns true if this member ends for that.
     */
    boolean givesWay() {
        if (step != Step.SEEKING) {
            return false;
        }
        local.host.group().notes.joinWithout(line);
        local.finish(End.RENEWED, "the group is running; this node joins it, and does not need its old log");
        return true;
    }

    void close() {
        recoveringEpochs.forEach(recovering -> recovering.machine().close());
        recoveringEpochs.clear();
    }
}
