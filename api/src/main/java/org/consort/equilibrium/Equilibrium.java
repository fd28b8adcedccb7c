package org.consort.equilibrium;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.Statistics;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lets the members of a group agree on values without a lock, and without a log entry for each change. Any member can
 * propose a value at any time. The members exchange their values, and when no member has anything new to send, the log
 * records that they agree.
 *
 * <p>Get it with {@code group.get(Equilibrium.class)}, or as an OSGi service with the property {@code consort.group}.
 * The object remains valid for as long as the node takes part in the group.
 *
 * <pre>{@code
 * Agreement<Double> load = equilibrium.agreement("load", new Average(0.01));
 * load.open().join();                                           // any member may open it
 * load.propose(0.7);                                            // outside the log, as often as you like
 * double agreed = load.freeze().join();                         // final, even while members keep proposing
 * }</pre>
 *
 * <p>A value has three states. The <em>current</em> value is what this member knows now. A value is <em>settled</em> if
 * all members of the view held it at one position of the log; the next proposal revokes it. A <em>frozen</em> value is
 * an entry of the log, and is final.
 *
 * <p>Methods that return a future may {@linkplain org.consort.Group wait for room}. The future completes on the group's
 * callback thread, with the result or exceptionally with a {@link ConsortException}. Other methods throw such an
 * exception if the request is not possible, for example before this node has joined, or while the model's bundle is
 * being updated. Names have 1 to 64 characters of {@code [A-Za-z0-9._-]}; for other names, methods throw
 * {@link IllegalArgumentException}.
 */
@ProviderType
public interface Equilibrium {

    /**
     * Opens an agreement. If an agreement of this name and kind exists already, nothing changes. The result is the
     * index of the entry that opened it. Rejected with {@link AgreementError#KIND_MISMATCH} if the existing agreement
     * has another kind or another ε.
     */
    CompletableFuture<Long> open(String name, AgreementKind<?> kind);

    /** Drops an agreement with all its proposals and frozen values. The result is the index of the entry. */
    CompletableFuture<Long> drop(String name);

    /** The agreements of the group, by name. Empty before the node has joined. */
    @Provisional
    Map<String, AgreementInfo> agreements();

    /**
     * Proposes a value of this member. Only the last proposal of a member counts, except for a {@link MaxMap}, where
     * all proposals count. The call does not block. It adds no entry to the log, except for a single entry if the
     * agreement was settled. The proposal remains in effect while this process runs, even if the node is excluded from
     * the group and rejoins. During a {@link #freeze}, the proposal is held back until the freeze ends.
     *
     * @throws IllegalArgumentException if the value is not finite, or a name in it is empty or longer than 256
     *     characters
     * @throws RejectedException if the agreement does not exist at this member, if it has another kind, if the value is
     *     too large, or if its move function is not registered
     * @throws NotExecutedException if this node has not joined the group, or has left it
     */
    <T> void propose(String name, AgreementKind<T> kind, T value);

    /**
     * Returns the current status of the agreement at this member. This is a local read. The result is empty if nothing
     * was proposed.
     *
     * @throws RejectedException if the agreement does not exist at this member, or has another kind
     */
    <T> Optional<AgreementStatus<T>> status(String name, AgreementKind<T> kind);

    /**
     * Notifies the listener whenever the agreement settles with a spread of at most ε, and whenever it is no longer
     * settled, until the registration is closed. If the agreement is settled now, the first call follows soon. The
     * agreement may be opened later. After this node has rejoined the group, the listener may be notified of the same
     * position of the log again. While members keep proposing, the agreement may settle only when one of them calls
     * {@link #freeze}.
     *
     * @throws IllegalArgumentException if ε is less than the ε of the kind: members stop moving at that distance, so
     *     the listener might never be called
     */
    <T> Registration onSettled(String name, AgreementKind<T> kind, double epsilon, SettledListener<T> listener);

    /**
     * Settles the agreement, and makes its value final in the log. The value includes everything that this member has
     * proposed before. The result is the value; {@link #frozen} also has its position in the log. Members may keep
     * proposing: their new proposals are held back until the freeze ends. The agreement continues, and can be frozen
     * again. Concurrent calls may share one result.
     *
     * <p>Rejected with {@link AgreementError#NO_VALUE} if no member has a value, and with
     * {@link AgreementError#NOT_SETTLED} if the members of one view do not converge within 1,000 times
     * {@code equilibrium.gap.ms}, which is 10 s by default. The outcome is unknown if this member has to rejoin
     * meanwhile; it is safe to call again.
     */
    <T> CompletableFuture<T> freeze(String name, AgreementKind<T> kind);

    /**
     * The value that was frozen last, according to the part of the log that this member has; empty if there is none.
     *
     * @throws RejectedException if the agreement does not exist at this member, or has another kind
     */
    <T> Optional<FrozenValue<T>> frozen(String name, AgreementKind<T> kind);

    /**
     * Registers the function that moves the members' values in all agreements of kind {@link CustomKind} with this
     * name. It must be the same function at all nodes, and each name can be registered once.
     *
     * @throws IllegalArgumentException if a function of this name is already registered at this node
     */
    Registration register(String name, MoveFunction function);

    /** The model's statistics, sorted by name. */
    Statistics statistics();

    /** Returns a convenience handle for the agreement with this name and kind. */
    default <T> Agreement<T> agreement(String name, AgreementKind<T> kind) {
        return new Agreement<>(this, name, kind);
    }
}
