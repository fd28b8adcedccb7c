package org.consort.spi.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.View;
import org.consort.spi.protocol.Tally;

/**
 * One member's replica of a state machine over a group's log. The same entries in the same order must give the same
 * state at every member. A machine serves one incarnation of its member, see {@link Model}. It must not read a clock or
 * a random source, own a thread, or take a lock that others hold for long. If it needs the time, the time must be part
 * of an entry.
 *
 * <p>Methods are called on the group's thread, unless their documentation states otherwise. The group's thread is not
 * always the same Java thread: it changes with the transport, and a timer thread stops a member whose transport has
 * gone. But the calls never overlap, and each happens before the next. An exception from {@link #apply} is a bug of the
 * model. The member then stops serving the group and reports the failure, because its state can no longer be trusted.
 * If the log is in memory, the member still takes a {@link #snapshot}, which an operator may restore.
 */
public interface StateMachine {

    /** An empty response. */
    ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /**
     * Applies the next entry of the log for this model.
     *
     * @param entry borrowed for the call
     * @return the response to the submitter. If the entry is not {@linkplain Entry#isLocal local}, return
     *     {@link #NOTHING}
     */
    ByteBuffer apply(Entry entry);

    /**
     * Handles a message of level {@code BEST_EFFORT} or {@code RELIABLE}. This must not change the replicated state.
     */
    default void receive(Entry entry) {}

    /**
     * Applies a view, which is the next entry of the log. The first call on the group's thread is always a call of this
     * method, with the view in which the machine starts. Only {@link #restore}, {@link #takeOver} and
     * {@link #levelChanged} can come earlier. This member may not be in that first view yet.
     */
    void viewChanged(View view);

    /**
     * Sets the group's {@linkplain org.consort.VersionLevel version level} for this model. Called before the first
     * view, and at the position of the log where the level is raised. The machine must apply entries and write
     * snapshots exactly as the version with this minor number does, because other members may run that version. The
     * host stores the level, and may repeat the call with the same level.
     */
    default void levelChanged(int level) {}

    /** Applies a tally of the answers to a vote, which is the next entry of the log. */
    default void tallied(Tally tally, long index) {}

    /**
     * Called when a timer of {@link StateMachineContext#callAfter} expires. This is a local event, at no defined
     * position of the log.
     */
    default void alarm(long token) {}

    /** Captures the current state. This must be fast; see {@link Snapshot}. */
    Snapshot snapshot();

    /** Captures only the named parts of the state, for a partial backup. Empty if the model does not support that. */
    default Optional<Snapshot> partialSnapshot(Set<String> parts) {
        return Optional.empty();
    }

    /**
     * Replaces the state with that of a snapshot. Called on a thread other than the group's, while no other method is
     * called.
     *
     * @throws IOException if the bytes end too soon or are invalid; the member then tries another sponsor
     */
    void restore(InputStream in) throws IOException;

    /**
     * Returns false if this replica lacks a part of the state that other members may have. If the node of such a
     * replica rejoins, it receives the whole state, and not only the entries that it has missed.
     */
    default boolean isComplete() {
        return true;
    }

    /**
     * Returns true if the machine of the next incarnation can {@linkplain #takeOver take over} this machine's state. A
     * node that rejoins with its own state otherwise writes and restores a snapshot, which takes time in proportion to
     * the state's size.
     *
     * <p>If this is true, a snapshot must stay valid after {@link #stop}. The host may write it much later, or never.
     */
    default boolean supportsHandover() {
        return false;
    }

    /**
     * Continues with the state of an earlier machine of the same {@link Model}, without copying it. The result must be
     * the same as that of writing the snapshot and calling {@link #restore}. Called instead of {@code restore}, on the
     * group's thread, and only if the earlier machine {@linkplain #supportsHandover supports it}.
     *
     * @param snapshot what the earlier machine's {@link #snapshot} returned. That machine has stopped, and has applied
     *     nothing since. The host closes the snapshot after this call, and does not write it
     */
    default void takeOver(Snapshot snapshot) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support handover");
    }

    /**
     * Called when an update of the model's bundle is about to replace this machine, after the machine's earlier
     * submissions are in the log. From now on, the host accepts only {@link StateMachineContext#submitUntilOrdered}
     * from this machine, and delays the update for up to two seconds while {@link #isAwaited} returns true. Called at
     * most once, on the group's thread.
     */
    default void prepareToUpdate() {}

    /**
     * True while an {@linkplain #prepareToUpdate update} should wait for this machine, for example because a caller at
     * this node waits for the result of entries that are in the log already. Called on the group's thread.
     */
    default boolean isAwaited() {
        return false;
    }

    /**
     * Prepares a graceful leave, for example by writing a checkpoint to the log. Called at most once, on any thread,
     * after the application has {@linkplain org.consort.Group#delayLeave ended its work}. The group works as usual
     * until the returned future completes, but the node waits no longer than {@code leave.checkpoint.ms}. A crash or an
     * exclusion does not wait.
     *
     * @return a future that completes when the member may leave; {@link #stop} must complete it too. If it fails, the
     *     host logs why, and the member leaves
     */
    default CompletableFuture<?> prepareToLeave() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Stops the machine. This is the last call, and it must complete all requests that still wait for this machine.
     * Called on the group's thread, or on the thread that called {@link #restore}.
     */
    default void stop() {}
}
