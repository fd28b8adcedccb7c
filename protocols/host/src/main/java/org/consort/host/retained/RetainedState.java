package org.consort.host.retained;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.host.base.wire.TailCodec;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedStage.BesideLog;
import org.consort.host.retained.RetainedStage.Cached;
import org.consort.host.retained.RetainedStage.Copy;
import org.consort.host.retained.RetainedStage.Held;
import org.consort.host.retained.RetainedStage.Lost;
import org.consort.host.retained.RetainedStage.Ranked;
import org.consort.host.retained.RetainedStage.Spare;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MemoryShare;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.UndeliveredTail;
import org.slf4j.Logger;

/**
 * Keeps the state that this node had as a member, from the time it starts to rejoin until it is a member again. The
 * copy has several uses. If no member is left, the node that has retained the newest state continues the group with it;
 * see {@code docs/internals/adr/0041-retained-state.md}. The node also continues from the copy if a member sends it
 * only the entries that it has missed ({@code docs/internals/adr/0047-incremental-rejoin.md}). A node with a log on
 * disk keeps a copy so that it need not read its snapshot again, or as a spare if its protocol may be unable to read
 * the log. While the code of a node is restarted, the copy is kept as a {@link SuspendedState}, and between two
 * processes as a {@link SavedCopy}.
 *
 * <p>{@link RetainedStage} lists the stages. Used on the group's thread; the state itself is written and read on the
 * transfer executor.
 */
public final class RetainedState {

    private static final Logger LOG = PlainTextLogger.of(RetainedState.class);

    /**
     * A copy for the next node, with one reference that its receiver has to close.
     *
     * @param notes what the next node needs to know about the copy
     * @param origin see {@link Lineage#origin}
     */
    @SuppressWarnings("ArrayRecordComponent") // An array component is safe, because instances are never compared.
    public record Kept(LocalSnapshot copy, byte[] notes, SavedCopy.Parting parting, long origin) {}

    private final GroupContext groupContext;
    private final Consumer<LocalSnapshot> rescue;

    /** Is replaced only under this object's lock, because a copy fails on the transfer executor. */
    private volatile RetainedStage stage = RetainedStage.NONE;

    // These three outlast a copy that is replaced or lost, and end with discard().
    private volatile Set<String> others = Set.of();
    private volatile String report = "";
    private boolean wasSuspended;

    private volatile boolean hasReadFiles;

    /** @param rescue writes a copy of the group's state to a rescue file */
    public RetainedState(GroupContext groupContext, Consumer<LocalSnapshot> rescue) {
        this.groupContext = groupContext;
        this.rescue = rescue;
    }

    /** Returns the index of the last log entry in the retained state, or 0 if no state is retained. */
    public long index() {
        return stage instanceof Ranked ranked ? ranked.head().lastIndex() : 0;
    }

    private Optional<LocalSnapshot> snapshot() {
        return stage.findCopy().map(Copy::snapshot);
    }

    private synchronized void changeCopy(UnaryOperator<Copy> change) {
        stage = stage.withCopy(change);
    }

    private synchronized void changeClaim(UnaryOperator<Claim> change) {
        if (stage instanceof Ranked ranked) {
            stage = ranked.with(change.apply(ranked.claim()));
        }
    }

    /**
     * Returns true if this node has retained entries that it could not read back from a log. May be called from any
     * thread.
     */
    public boolean isOnlyInMemory() {
        RetainedStage now = stage;
        return now instanceof Ranked ranked && ranked.copy().snapshot().saved().isEmpty()
                || now instanceof BesideLog spare
                        && groupContext.isLogUnreadable(spare.head().stack().protocol());
    }

    /** Returns the type of the protocol that the group ran on when the state was retained. */
    public String protocol() {
        return snapshot().map(copy -> copy.head().stack().protocol()).orElse("");
    }

    /** Returns the stack that the group ran on when the state was retained, or empty if no state is retained. */
    public Optional<ProtocolStack> stack() {
        return stage instanceof Ranked ranked
                ? saved().map(SavedCopy::stack)
                        .or(() -> Optional.of(ranked.head().stack()))
                : Optional.empty();
    }

    public StateCopy describe() {
        if (!(stage instanceof Ranked ranked)) {
            return StateCopy.NONE;
        }
        GroupSnapshot.Head head = ranked.head();
        Claim claim = ranked.claim();
        return new StateCopy(
                Kind.RETAINED,
                false,
                head.view().timeline(),
                head.epoch(),
                claim.rank(),
                claim.tail().progress(),
                Optional.empty());
    }

    /** Returns true if there is a copy, and it is known to have this {@linkplain Lineage#origin origin}. */
    public boolean hasOrigin(long origin) {
        return origin != Lineage.UNKNOWN
                && stage instanceof Ranked ranked
                && ranked.claim().origin() == origin;
    }

    /**
     * Lowers this copy's rank to just below a copy that holds all of its entries, for as long as that copy keeps its
     * undelivered tail. A copy's rank never rises, so two nodes can't both conclude that their own copy is the best.
     */
    public void deferTo(StateCopy longer) {
        changeClaim(claim -> claim.atMost(longer.index()));
    }

    public UndeliveredTail tail() {
        return stage instanceof Ranked ranked ? ranked.claim().tail() : UndeliveredTail.NONE;
    }

    /**
     * Drops the undelivered entries, because they can't be applied. Unless this copy has applied the most entries, the
     * copies that have deferred to it then prevail again.
     */
    public void dropTail(Collection<StateCopy> otherCopies) {
        StateCopy own = describe();
        boolean isBehind = otherCopies.stream()
                .anyMatch(other -> other.timeline() == own.timeline()
                        && other.epoch() == own.epoch()
                        && other.appliedIndex() > index());
        changeClaim(claim -> claim.with(
                isBehind
                        ? UndeliveredTail.NONE
                        : new UndeliveredTail(claim.tail().progress(), List.of())));
    }

    /**
     * Returns the names of the nodes that may have newer state. Each has to answer before this node continues with its
     * retained state.
     */
    public Set<String> others() {
        return others;
    }

    /**
     * Returns the names of the nodes that may have the group's state. Each has to confirm that it has no state before
     * this node bootstraps the group or continues alone.
     */
    public Set<String> mayHaveState() {
        Set<String> names = new TreeSet<>(groupContext.notes().others());
        names.addAll(others);
        return names;
    }

    /**
     * Retains the state of a member that is about to end.
     *
     * @param nextTimeline the timeline of the group that the node expects to join next. If it differs from the current
     *     timeline, the copy is {@linkplain #save saved} when the member yields
     */
    public void retain(GroupState of, long nextTimeline) {
        if (of.findView().isPresent() && !of.isDurable()) {
            hold(of, nextTimeline, Held::new);
        }
    }

    /**
     * Retains the state of a member that ends without yielding to another member, in case no other node has all its
     * entries. The member may end in the middle of a stack change, so a node without a log rejoins with a full
     * transfer. After a change to a durable stack, the only copy is in memory until the first snapshot is on disk.
     *
     * @param hasProtocolFailed whether the protocol has failed, in which case even a durable group's state may not be
     *     on disk yet
     */
    public void retainAsFallback(GroupState of, boolean hasProtocolFailed) {
        if (stage instanceof Ranked) {
            return;
        }
        boolean isNeeded = !of.isOnDisk() || hasProtocolFailed;
        try {
            if (isNeeded) {
                hold(of, of.view().timeline(), of.isDurable() ? Spare::new : Held::new);
                requireFullTransfer();
            } else if (!of.isEpochEnding() && of.missingModel().isEmpty()) {
                take(of, Cached::new);
            }
        } catch (RuntimeException | Error e) {
            // The failure is only logged, because the member has to end even if there is no memory for the copy.
            lose(e.toString(), isNeeded && of.lineage().entries() > 0);
        }
    }

    private void hold(GroupState of, long nextTimeline, BiFunction<Copy, Claim, Ranked> as) {
        UndeliveredTail tail;
        long rank;
        if (stage instanceof Ranked old && isAt(old.head(), of)) {
            // The tail is kept if the state is unchanged, as after a failed join that has brought nothing new.
            tail = old.claim().tail();
            rank = old.claim().rank();
        } else {
            tail = of.undeliveredTail();
            rank = of.lastIndex();
        }
        Lineage lineage = of.lineage();
        saveUnlessIn(of.view(), of.lastIndex(), lineage);
        Claim claim = new Claim(
                rank,
                tail,
                lineage.digestAt(of.view().number()),
                lineage.origin(),
                nextTimeline,
                lineage.entries() == 0,
                new SavedCopy.Parting(of.excluded().isPresent() && !of.isAlone(), List.of()));
        others = Set.copyOf(of.otherNames());
        take(of, copy -> as.apply(copy, claim));
    }

    private static boolean isAt(GroupSnapshot.Head head, GroupState state) {
        return head.lastIndex() == state.lastIndex()
                && head.epoch() == state.epoch()
                && head.view().timeline() == state.view().timeline();
    }

    /** Records which members of the retained view have given up joining. Called after the state was retained. */
    public void neverEntered(List<String> names) {
        changeClaim(claim -> claim.with(new SavedCopy.Parting(claim.parting().isHandedOver(), names)));
    }

    private void take(GroupState of, Function<Copy, RetainedStage> as) {
        LocalSnapshot taken = new LocalSnapshot(
                of.head(),
                groupContext.executors().transfer(),
                directory(),
                fallbackBytes(),
                (lost, model, cause) -> failed(lost, "model '" + model + "': " + cause));
        replace(as.apply(
                new Copy(taken, of.isComplete() ? of.position() : LogPosition.NONE, of.distrusted(), false, false)));
        taken.take(of.machines());
    }

    private DataDirectory directory() {
        return groupContext.environment().dataDirectory().unrestricted();
    }

    private long fallbackBytes() {
        return MemoryShare.STATE.of(groupContext.environment().heapBytes());
    }

    /**
     * Handles a failure to write a copy. The node can't continue from that copy, but it is saved to a rescue file,
     * because it may be the only copy of the other models. May be called from any thread.
     */
    private synchronized void failed(LocalSnapshot lost, String why) {
        if (snapshot().equals(Optional.of(lost))) {
            lose(
                    why,
                    stage instanceof Ranked ranked
                            && !ranked.claim().isEmpty()
                            && !ranked.copy().isResumed());
        }
    }

    private synchronized void lose(String why, boolean hasEntries) {
        if (hasEntries) {
            save();
        }
        stage = new Lost(
                stage.findCopy().map(Copy::withoutPosition),
                hasEntries ? why : failure().orElse(""));
        LOG.warn(
                "CONSORT-H305 group={} this node can't retain the group's state while it rejoins: {}",
                groupContext.requestedSettings().name(),
                why);
    }

    /**
     * Records that this node has found a log on disk, which takes precedence over a spare copy.
     *
     * @param timeline the log's group ID
     * @param epoch the last epoch in the log
     * @param lastIndex the last entry before the log's records of that epoch
     * @return whether there is a copy of the same or a later state in that epoch
     */
    public synchronized boolean logFound(long timeline, long epoch, long lastIndex) {
        if (stage instanceof Spare spare) {
            stage = new BesideLog(spare.copy());
            others = Set.of();
        }
        return snapshot()
                .map(LocalSnapshot::head)
                .filter(own ->
                        own.view().timeline() == timeline && own.epoch() == epoch && own.lastIndex() >= lastIndex)
                .isPresent();
    }

    // ---- continuing from the retained copy of the state

    /**
     * Returns the log position of the copy if this node may continue from it with an incremental transfer, and
     * otherwise {@code NONE}.
     */
    public LogPosition position() {
        return stage.findCopy()
                .filter(copy -> !copy.distrusted().get())
                .map(Copy::position)
                .orElse(LogPosition.NONE);
    }

    /** Returns the copy that is at {@link #position}, or empty if this node can't continue from a copy. */
    public Optional<LocalSnapshot> resumable() {
        return position().exists() ? snapshot() : Optional.empty();
    }

    /**
     * Records that the state machines have continued from the copy. Until {@link #retainAgain} is called, they may hold
     * the only copy of the state.
     */
    public void resumed() {
        changeCopy(copy -> copy.resumed(true));
    }

    /** Returns true if the state machines have continued from the copy; see {@link #resumed}. */
    public boolean isResumed() {
        return stage.findCopy().filter(Copy::isResumed).isPresent();
    }

    /**
     * Retains the state again after a failed join. If the state machines had continued from the copy, their newer state
     * replaces it.
     */
    public void retainAgain(GroupState of) {
        if (!isResumed()) {
            return;
        }
        boolean isTrusted = position().exists() && !of.distrusted().get();
        if (isTrusted || snapshot().filter(LocalSnapshot::isConsumed).isPresent()) {
            if (stage instanceof Ranked) {
                hold(of, of.view().timeline(), Held::new);
            } else {
                take(of, Cached::new);
            }
        }
        changeCopy(copy -> (isTrusted ? copy : copy.withoutPosition()).resumed(false));
    }

    /** Rules out an incremental transfer from the copy, so that the node has to receive the group's full state. */
    public void requireFullTransfer() {
        changeCopy(Copy::withoutPosition);
        if (!isResumed()) {
            makeRoom();
        }
    }

    /**
     * Frees memory before another state is restored, by moving the copy out of the models to spools before any later
     * task of the transfer executor. A copy that the log on disk can replace is dropped instead.
     */
    public void makeRoom() {
        RetainedStage now = stage;
        if (now instanceof Ranked || now instanceof BesideLog) {
            spool();
        } else {
            replace(RetainedStage.NONE);
        }
    }

    /**
     * Spools the copy so that it references no object of any model. The future completes when that is done. May be
     * called from any thread.
     */
    public CompletableFuture<Void> detachFromModels() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        spool();
        if (snapshot().isEmpty() || !groupContext.executors().transfer().offer(() -> done.complete(null))) {
            done.complete(null);
        }
        return done;
    }

    private void spool() {
        snapshot().ifPresent(LocalSnapshot::spool);
    }

    // ---- while the node is stopped or suspended

    /** Spools and returns the copy in memory, or returns empty if there is none that the next node needs. */
    public synchronized Optional<Kept> keep() {
        if (!(stage instanceof Ranked ranked) || ranked.claim().isEmpty() || saved().isPresent()) {
            return Optional.empty();
        }
        LocalSnapshot copy = ranked.copy().snapshot();
        copy.spool();
        copy.retain();
        return Optional.of(new Kept(
                copy, notes(ranked), ranked.claim().parting(), ranked.claim().origin()));
    }

    /** Returns why this node could not retain its last state, or empty if it could. May be called from any thread. */
    public Optional<String> failure() {
        return stage instanceof Lost lost && !lost.why().isEmpty() ? Optional.of(lost.why()) : Optional.empty();
    }

    private byte[] notes(Ranked ranked) {
        Claim claim = ranked.claim();
        UndeliveredTail tail = claim.tail();
        ByteWriter notes = new ByteWriter()
                .putFlag(ranked.copy().isRescued())
                .putLong(claim.rank())
                .putLong(claim.digest())
                .putLong(claim.nextTimeline());
        ViewCodec.texts(notes, List.copyOf(new TreeSet<>(others)));
        notes.putInt(tail.progress().size());
        tail.progress().forEach(notes::putLong);
        notes.putInt(tail.entries().size());
        tail.entries().forEach(entry -> TailCodec.write(notes, entry));
        return notes.toBytes();
    }

    /** Returns the retained copy if an earlier process has saved it. May be called from any thread. */
    public Optional<SavedCopy> saved() {
        return snapshot().flatMap(LocalSnapshot::saved);
    }

    /** Returns true if an incarnation has called {@link #filesRead}. May be called from any thread. */
    public boolean hasReadFiles() {
        return hasReadFiles;
    }

    /** Records that {@link #found} was called for all saved copies. */
    public void filesRead() {
        hasReadFiles = true;
    }

    /**
     * Takes over a copy that an earlier node has saved. The copy goes to a rescue file if it was used, or if a
     * suspended node has left another state.
     *
     * @param notes the {@link Kept#notes}, or empty if no node may continue with the copy
     */
    public void found(LocalSnapshot saved, Optional<byte[]> notes) {
        GroupSnapshot.Head head = saved.head();
        if (index() == 0 && notes.isPresent()) {
            adopt(ByteReader.of(notes.get()), saved);
            groupContext.notes().lastViewLost(false);
            return;
        }
        if (index() != head.lastIndex() || describe().timeline() != head.view().timeline()) {
            rescue.accept(saved);
        }
        saved.close();
    }

    /**
     * Gives up the retained state of a node that has left the group. The files of a saved copy stay, and count as
     * unused, because this node has not served the copy.
     *
     * @return a future that completes when the next node can continue with those files
     */
    public CompletableFuture<Void> leave() {
        Optional<SavedCopy> saved = saved();
        snapshot().filter(same -> saved.isPresent()).ifPresent(LocalSnapshot::retain);
        discard();
        return saved.map(files -> CompletableFuture.runAsync(
                        () -> markUnused(files), groupContext.executors().transfer()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private void markUnused(SavedCopy saved) {
        try {
            saved.files().mark(false);
        } catch (IOException e) {
            LOG.error(
                    "CONSORT-H425 group={} the saved state becomes a rescue file at the next start: {}",
                    groupContext.requestedSettings().name(),
                    e.toString());
        }
    }

    /**
     * Hands the retained state, if there is any, over to the next node in this process. That needs no disk space.
     *
     * @param unsaved called on the transfer executor; hands over the copies whose rescue files could not be written
     * @return a future that completes on that executor
     */
    public synchronized CompletableFuture<Void> suspend(Supplier<Set<LocalSnapshot>> unsaved) {
        Optional<Kept> left = keep();
        Optional<LocalSnapshot> kept = left.map(Kept::copy);
        byte[] notes = left.map(Kept::notes).orElse(new byte[0]);
        changeCopy(Copy::rescued);
        return CompletableFuture.runAsync(
                () -> {
                    Set<LocalSnapshot> toRescue = new LinkedHashSet<>(unsaved.get());
                    // A copy that lacks a model goes to a rescue file, because no node may continue with it.
                    kept.filter(each -> !each.isComplete()).ifPresent(toRescue::add);
                    new SuspendedState(kept.filter(LocalSnapshot::isComplete), notes, toRescue).put(groupContext);
                },
                groupContext.executors().transfer());
    }

    /**
     * Like {@link #suspend}, but only for the copies whose rescue files could not be written. May be called from any
     * thread.
     */
    public CompletableFuture<Void> handOver(Supplier<Set<LocalSnapshot>> unsaved) {
        return CompletableFuture.runAsync(
                () -> new SuspendedState(Optional.empty(), new byte[0], unsaved.get()).put(groupContext),
                groupContext.executors().transfer());
    }

    /**
     * Takes over the state that a suspended node has left. Must be called before the first member starts.
     *
     * @throws IllegalStateException if this version of the host can't read that state, which is then left in place
     */
    public void resume() {
        SuspendedState.take(groupContext).ifPresent(left -> {
            left.retained().ifPresent(kept -> adopt(ByteReader.of(left.notes()), kept));
            for (LocalSnapshot each : left.unsaved()) {
                rescue.accept(each);
                if (!snapshot().equals(Optional.of(each))) {
                    each.close();
                }
            }
        });
    }

    private void adopt(ByteReader notes, LocalSnapshot kept) {
        Copy copy = new Copy(kept, LogPosition.NONE, new AtomicBoolean(), false, notes.getFlag());
        long rank = notes.getLong();
        long digest = notes.getLong();
        long nextTimeline = notes.getLong();
        others = Set.copyOf(ViewCodec.texts(notes));
        UndeliveredTail tail = new UndeliveredTail(
                notes.getList(Integer.MAX_VALUE, ByteReader::getLong),
                notes.getList(Integer.MAX_VALUE, TailCodec::read));
        long origin = LogApplier.originOf(kept.head());
        replace(new Held(copy, new Claim(rank, tail, digest, origin, nextTimeline, false, SavedCopy.Parting.UNKNOWN)));
        wasSuspended = true;
        // Also records the other nodes here, in case the last-view file can't be read.
        groupContext
                .notes()
                .wasWith(
                        others.isEmpty()
                                ? List.of(groupContext.status().self().name())
                                : List.copyOf(new TreeSet<>(others)));
        LOG.info(
                "group={} retained=found index={}",
                groupContext.requestedSettings().name(),
                index());
    }

    /**
     * Returns true if the retained state was taken over from a suspended or stopped node. The other nodes may then be
     * down too, with newer state.
     */
    public boolean wasSuspended() {
        return wasSuspended;
    }

    // ---- continuing alone, and dropping the state

    /**
     * Records the key of the crash report that tells the other members not to wait for this node if its process dies.
     * The report is withdrawn when the retained state is discarded.
     */
    public void isReportedAs(String key) {
        report = key;
    }

    /** Restores the models from the copy. Must be called on the transfer executor, after {@link #makeRoom}. */
    public GroupSnapshot.Head restore(StateMachineLookup models) throws IOException {
        return snapshot().orElseThrow(() -> new IOException("it is gone")).restore(models);
    }

    /**
     * Completes {@link #restore}, as {@link GroupState#adopt} does for another node's state. Returns the reason if that
     * is not possible.
     */
    public Optional<String> completeRestore(GroupState into, GroupSnapshot.Head head) {
        Optional<LocalSnapshot> from = snapshot();
        return into.machines()
                .check(VersionLevels.of(head))
                .or(() -> from.isEmpty()
                        ? Optional.of("the retained state is gone")
                        : from.get().replayBuffered(into.machines()))
                .or(() -> into.adopt(head));
    }

    /**
     * Drops the retained state, because this node is a member again. If the group may lack some of its entries, it is
     * first saved to a rescue file.
     *
     * @param now the new member's first view
     * @param lineage the lineage of the group that the node is in now
     */
    public void drop(View now, Lineage lineage) {
        saveUnlessIn(now, now.index(), lineage);
        discard();
    }

    /** Saves the retained state to a rescue file and drops it, because it can't be used. */
    public void abandon() {
        save();
        discard();
    }

    /** Saves this state to a file if the state that replaces it may lack some of its entries. */
    private void saveUnlessIn(View now, long newIndex, Lineage lineage) {
        if (stage instanceof Ranked old && !old.copy().isResumed()) {
            long next = old.claim().nextTimeline();
            if (next == old.head().view().timeline() ? !hasAll(old, now, newIndex, lineage) : now.timeline() != next) {
                save();
            }
        }
    }

    private static boolean hasAll(Ranked old, View now, long newIndex, Lineage lineage) {
        long timeline = old.head().view().timeline();
        long other = lineage.digestAt(old.head().view().number());
        // A higher index is not enough. An operator may have forced nodes with fewer entries to continue, and they may
        // have ordered more entries since.
        return newIndex >= old.head().lastIndex()
                && Timelines.forces(now.timeline()) == Timelines.forces(timeline)
                && (other == old.claim().digest() || other == Lineage.UNKNOWN && now.timeline() == timeline);
    }

    /** Writes the copy to a rescue file, unless that was already done. */
    public synchronized void save() {
        stage.findCopy().filter(copy -> !copy.isRescued()).ifPresent(copy -> {
            changeCopy(Copy::rescued);
            rescue.accept(copy.snapshot());
        });
    }

    /**
     * Drops the retained state without saving it. Called when the group continues with it, when it is already saved, or
     * when an operator stops this node.
     */
    public void discard() {
        wasSuspended = false;
        others = Set.of();
        String told = report;
        if (!told.isEmpty()) {
            report = "";
            groupContext
                    .executors()
                    .records()
                    .execute(() -> groupContext.environment().crashReporter().remove(told));
        }
        replace(RetainedStage.NONE);
    }

    private synchronized void replace(RetainedStage next) {
        RetainedStage old = stage;
        stage = next;
        old.findCopy().ifPresent(copy -> copy.snapshot().close());
    }
}
