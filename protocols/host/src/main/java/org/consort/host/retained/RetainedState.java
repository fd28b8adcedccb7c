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
import java.util.function.Consumer;
import java.util.function.Supplier;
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
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MemoryShare;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;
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
 * <p>Used on the group's thread; the state itself is written and read on the transfer executor.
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
    private volatile long index;
    private volatile long timeline;

    /**
     * The undelivered entries that the protocol held after {@link #index}. They are kept because a member that has died
     * may have acknowledged them.
     */
    private UndeliveredTail tail = UndeliveredTail.NONE;

    /** The index by which this copy is ranked against the copies of other nodes; see {@link #deferTo}. */
    private long rank;

    private long epoch;
    private volatile String protocol = "";
    private long number;
    private long digest;
    private long origin;
    private long next;
    private volatile Set<String> others = Set.of();
    private volatile String report = "";
    private volatile @Nullable LocalSnapshot copy;
    private volatile LogPosition position = LogPosition.NONE;
    private AtomicBoolean distrusted = new AtomicBoolean();

    /** True if the current state machines have continued from the copy, and so have newer state than the copy. */
    private volatile boolean isResumed;

    /** True if the copy is a spare for a durable group whose protocol may be unable to read the log. */
    private volatile boolean isSpare;

    /** True if the group had not ordered any user entry when the state was retained. */
    private volatile boolean isEmpty;

    /** True if the copy is already saved in a rescue file, or the next node is responsible for saving it. */
    private volatile boolean isRescued;

    private boolean wasSuspended;
    private SavedCopy.Parting parting = SavedCopy.Parting.UNKNOWN;
    private volatile boolean hasReadFiles;
    private volatile String failure = "";

    /** @param rescue writes a copy of the group's state to a rescue file */
    public RetainedState(GroupContext groupContext, Consumer<LocalSnapshot> rescue) {
        this.groupContext = groupContext;
        this.rescue = rescue;
    }

    /** Returns the index of the last log entry in the retained state, or 0 if no state is retained. */
    public long index() {
        return index;
    }

    /**
     * Returns true if this node has retained entries that it could not read back from a log. May be called from any
     * thread.
     */
    public boolean isOnlyInMemory() {
        return index > 0 && saved().isEmpty() || isSpare && groupContext.isLogUnreadable(protocol);
    }

    /** Returns the type of the protocol that the group ran on when the state was retained. */
    public String protocol() {
        return protocol;
    }

    public StateCopy describe() {
        return index == 0
                ? StateCopy.NONE
                : new StateCopy(Kind.RETAINED, false, timeline, epoch, rank, tail.progress(), Optional.empty());
    }

    /**
     * Lowers this copy's rank to just below a copy that holds all of its entries, for as long as that copy keeps its
     * undelivered tail. A copy's rank never rises, so two nodes can't both conclude that their own copy is the best.
     */
    public void deferTo(StateCopy longer) {
        rank = Math.min(rank, longer.index());
    }

    public UndeliveredTail tail() {
        return tail;
    }

    /**
     * Drops the undelivered entries, because they can't be applied. Unless this copy has applied the most entries, the
     * copies that have deferred to it then prevail again.
     */
    public void dropTail(Collection<StateCopy> otherCopies) {
        boolean isBehind = otherCopies.stream()
                .anyMatch(other ->
                        other.timeline() == timeline && other.epoch() == epoch && other.appliedIndex() > index);
        tail = isBehind ? UndeliveredTail.NONE : new UndeliveredTail(tail.progress(), List.of());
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
            remember(of, nextTimeline);
            take(of, false);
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
        if (index != 0) {
            return;
        }
        try {
            if (!of.isOnDisk() || hasProtocolFailed) {
                remember(of, of.view().timeline());
                take(of, of.isDurable());
                requireFullTransfer();
            } else if (!of.isEpochEnding() && of.missingModel().isEmpty()) {
                take(of, false);
            }
        } catch (RuntimeException | Error e) {
            // The failure is only logged, because the member has to end even if there is no memory for the copy.
            failed(copy, e.toString());
        }
    }

    private void remember(GroupState of, long nextTimeline) {
        // The tail is kept if the state is unchanged, as after a failed join that has brought nothing new.
        if (index != of.lastIndex()
                || epoch != of.epoch()
                || timeline != of.view().timeline()) {
            tail = of.undeliveredTail();
            rank = of.lastIndex();
        }
        saveUnlessIn(of.view(), of.lastIndex(), of.lineage());
        index = of.lastIndex();
        epoch = of.epoch();
        protocol = of.namedStack().protocol();
        timeline = of.view().timeline();
        number = of.view().number();
        digest = of.lineage().digestAt(number);
        origin = of.lineage().origin();
        next = nextTimeline;
        isEmpty = of.lineage().entries() == 0;
        others = Set.copyOf(of.otherNames());
        parting = new SavedCopy.Parting(of.excluded().isPresent() && !of.isAlone(), List.of());
    }

    /** Records which members of the retained view have given up joining. Called after the state was retained. */
    public void neverEntered(List<String> names) {
        parting = new SavedCopy.Parting(parting.isHandedOver(), names);
    }

    private void take(GroupState of, boolean asSpare) {
        close();
        isSpare = asSpare;
        LocalSnapshot taken = new LocalSnapshot(
                of.head(),
                groupContext.executors().transfer(),
                directory(),
                fallbackBytes(),
                (lost, model, cause) -> failed(lost, "model '" + model + "': " + cause));
        copy = taken;
        isRescued = false;
        position = of.isComplete() ? of.position() : LogPosition.NONE;
        distrusted = of.distrusted();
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
    private synchronized void failed(@Nullable LocalSnapshot lost, String why) {
        if (lost == copy) {
            if (index != 0 && !isEmpty && !isResumed) {
                failure = why;
                save();
            }
            isSpare = false;
            index = 0;
            position = LogPosition.NONE;
            LOG.warn(
                    "CONSORT-H305 group={} this node can't retain the group's state while it rejoins: {}",
                    groupContext.requestedSettings().name(),
                    why);
        }
    }

    /**
     * Records that this node has found a log on disk, which takes precedence over a spare copy.
     *
     * @param timeline the log's group ID
     * @param epoch the last epoch in the log
     * @param lastIndex the last entry before the log's records of that epoch
     * @return whether there is a copy of the same or a later state in that epoch
     */
    public boolean logFound(long timeline, long epoch, long lastIndex) {
        if (isSpare) {
            index = 0;
            others = Set.of();
        }
        LocalSnapshot own = copy;
        return own != null
                && own.head().view().timeline() == timeline
                && own.head().epoch() == epoch
                && own.head().lastIndex() >= lastIndex;
    }

    // ---- continuing from the retained copy of the state

    /**
     * Returns the log position of the copy if this node may continue from it with an incremental transfer, and
     * otherwise {@code NONE}.
     */
    public LogPosition position() {
        return distrusted.get() ? LogPosition.NONE : position;
    }

    /** Returns the copy that is at {@link #position}, or empty if this node can't continue from a copy. */
    public Optional<LocalSnapshot> resumable() {
        return position().exists() ? Optional.ofNullable(copy) : Optional.empty();
    }

    /**
     * Records that the state machines have continued from the copy. Until {@link #retainAgain} is called, they may hold
     * the only copy of the state.
     */
    public void resumed() {
        isResumed = true;
    }

    /** Returns true if the state machines have continued from the copy; see {@link #resumed}. */
    public boolean isResumed() {
        return isResumed;
    }

    /**
     * Retains the state again after a failed join. If the state machines had continued from the copy, their newer state
     * replaces it.
     */
    public void retainAgain(GroupState of) {
        LocalSnapshot old = copy;
        boolean isTrusted = position().exists() && !of.distrusted().get();
        boolean wasResumed = isResumed;
        if (wasResumed && old != null && (isTrusted || old.isConsumed())) {
            if (index != 0) {
                remember(of, of.view().timeline());
            }
            take(of, false);
        }
        if (wasResumed && !isTrusted) {
            position = LogPosition.NONE;
        }
        isResumed = false;
    }

    /** Rules out an incremental transfer from the copy, so that the node has to receive the group's full state. */
    public void requireFullTransfer() {
        position = LogPosition.NONE;
        if (!isResumed) {
            makeRoom();
        }
    }

    /**
     * Frees memory before another state is restored, by moving the copy out of the models to spools before any later
     * task of the transfer executor. A copy that the log on disk can replace is dropped instead.
     */
    public void makeRoom() {
        if (index == 0 && !isSpare) {
            close();
        } else {
            spool();
        }
    }

    /**
     * Spools the copy so that it references no object of any model. The future completes when that is done. May be
     * called from any thread.
     */
    public CompletableFuture<Void> detachFromModels() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        spool();
        if (copy == null || !groupContext.executors().transfer().offer(() -> done.complete(null))) {
            done.complete(null);
        }
        return done;
    }

    private void spool() {
        LocalSnapshot present = copy;
        if (present != null) {
            present.spool();
        }
    }

    // ---- while the node is stopped or suspended

    /** Spools and returns the copy in memory, or returns empty if there is none that the next node needs. */
    public synchronized Optional<Kept> keep() {
        return Optional.ofNullable(copy)
                .filter(same -> index != 0 && !isEmpty && same.saved().isEmpty())
                .map(same -> {
                    same.spool();
                    same.retain();
                    return new Kept(same, notes(), parting, origin);
                });
    }

    /** Returns why this node could not retain its last state, or empty if it could. May be called from any thread. */
    public Optional<String> failure() {
        return Optional.of(failure).filter(why -> !why.isEmpty());
    }

    private byte[] notes() {
        ByteWriter notes = new ByteWriter()
                .putFlag(isRescued)
                .putLong(rank)
                .putLong(digest)
                .putLong(next);
        ViewCodec.texts(notes, List.copyOf(new TreeSet<>(others)));
        notes.putInt(tail.progress().size());
        tail.progress().forEach(notes::putLong);
        notes.putInt(tail.entries().size());
        tail.entries().forEach(entry -> TailCodec.write(notes, entry));
        return notes.toBytes();
    }

    /** Returns the retained copy if an earlier process has saved it. May be called from any thread. */
    public Optional<SavedCopy> saved() {
        return Optional.ofNullable(copy).flatMap(LocalSnapshot::saved);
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
        if (index == 0 && notes.isPresent()) {
            adopt(ByteReader.of(notes.get()), saved);
            groupContext.notes().lastViewLost(false);
            return;
        }
        if (index != head.lastIndex() || timeline != head.view().timeline()) {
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
        Optional.ofNullable(copy).filter(same -> saved.isPresent()).ifPresent(LocalSnapshot::retain);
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
        Optional<LocalSnapshot> kept = keep().map(Kept::copy);
        byte[] notes = notes();
        isRescued = true;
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
                if (each != copy) {
                    each.close();
                }
            }
        });
    }

    private void adopt(ByteReader notes, LocalSnapshot kept) {
        isRescued = notes.getFlag();
        rank = notes.getLong();
        digest = notes.getLong();
        next = notes.getLong();
        others = Set.copyOf(ViewCodec.texts(notes));
        tail = new UndeliveredTail(
                notes.getList(Integer.MAX_VALUE, ByteReader::getLong),
                notes.getList(Integer.MAX_VALUE, TailCodec::read));
        GroupSnapshot.Head head = kept.head();
        origin = Lineage.UNKNOWN;
        index = head.lastIndex();
        epoch = head.epoch();
        protocol = head.stack().protocol();
        timeline = head.view().timeline();
        number = head.view().number();
        copy = kept;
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
                index);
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
        LocalSnapshot from = copy;
        if (from == null) {
            throw new IOException("it is gone");
        }
        return from.restore(models);
    }

    /**
     * Completes {@link #restore}, as {@link GroupState#adopt} does for another node's state. Returns the reason if that
     * is not possible.
     */
    public Optional<String> completeRestore(GroupState into, GroupSnapshot.Head head) {
        LocalSnapshot from = copy;
        return into.machines()
                .check(VersionLevels.of(head))
                .or(() ->
                        from == null ? Optional.of("the retained state is gone") : from.replayBuffered(into.machines()))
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
        if (index != 0) {
            saveUnlessIn(now, now.index(), lineage);
        }
        discard();
    }

    /** Saves the retained state to a rescue file and drops it, because it can't be used. */
    public void abandon() {
        save();
        discard();
    }

    /** Saves this state to a file if the state that replaces it may lack some of its entries. */
    private void saveUnlessIn(View now, long newIndex, Lineage lineage) {
        if (index != 0 && !isResumed && (next == timeline ? !hasAll(now, newIndex, lineage) : now.timeline() != next)) {
            save();
        }
    }

    private boolean hasAll(View now, long newIndex, Lineage lineage) {
        long other = lineage.digestAt(number);
        // A higher index is not enough. An operator may have forced nodes with fewer entries to continue, and they may
        // have ordered more entries since.
        return newIndex >= index
                && Timelines.forces(now.timeline()) == Timelines.forces(timeline)
                && (other == digest || other == Lineage.UNKNOWN && now.timeline() == timeline);
    }

    /** Writes the copy to a rescue file, unless that was already done. */
    public synchronized void save() {
        LocalSnapshot from = copy;
        if (from != null && !isRescued) {
            isRescued = true;
            rescue.accept(from);
        }
    }

    /**
     * Drops the retained state without saving it. Called when the group continues with it, when it is already saved, or
     * when an operator stops this node.
     */
    public void discard() {
        wasSuspended = false;
        index = 0;
        tail = UndeliveredTail.NONE;
        others = Set.of();
        String told = report;
        if (!told.isEmpty()) {
            report = "";
            groupContext
                    .executors()
                    .records()
                    .execute(() -> groupContext.environment().crashReporter().remove(told));
        }
        close();
    }

    private synchronized void close() {
        LocalSnapshot old = copy;
        copy = null;
        failure = "";
        isSpare = false;
        position = LogPosition.NONE;
        isResumed = false;
        if (old != null) {
            old.close();
        }
    }
}
