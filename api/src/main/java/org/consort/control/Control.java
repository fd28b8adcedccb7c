package org.consort.control;

import java.util.concurrent.CompletableFuture;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.Statistics;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes the state of many members atomically, and records all changes in one history.
 *
 * <p>A change is first ordered in the log. Its targets {@link ChangeHandler#prepare prepare} it, and the group agrees
 * on their results. Its {@link CommitRule} then decides whether all members commit it or roll it back, and the decision
 * is added to the history. Every change is decided at the latest when its timeout expires.
 *
 * <p>Get an instance with {@code group.get(Control.class)}. The object remains valid until the node leaves the group.
 * Handlers may be registered and closed at any time: a member without a handler keeps the type's state for a handler
 * that is registered later. Handlers and rules stay registered when this node is declared dead and rejoins. They apply
 * from the first change that the new incarnation sees, after a {@link Handler#restore}.
 *
 * <p>While this node is not in the group's view, and while the model's bundle is being updated, submissions
 * {@linkplain org.consort.Group wait}, as they do if this node has too many undecided changes. Handlers stay registered
 * during an update too, and get a {@link Handler#restore} after it.
 */
@ProviderType
public interface Control {

    /**
     * Registers the handler for a change type at this node, until the registration is closed. It stays registered when
     * the node rejoins. If the group has changed the type's state before, the handler first gets that state
     * ({@link Handler#restore}) and the changes committed since.
     *
     * <p>Closing the registration waits until the handler has received its queued calls, a
     * {@link ChangeHandler#rollback} for each undecided change that it has prepared, and a last
     * {@link Handler#snapshot}, from which the next handler continues. You may then clear the handler's state. The wait
     * times out after 5 s. In that case, the next handler is restored from the last checkpoint, and the changes since
     * that checkpoint are replayed. If the registration is closed from within a handler call for the same type, or from
     * within any {@link InlineHandler}, closing does not wait, and the last snapshot is taken after that call has
     * returned.
     *
     * @param type 1 to 64 characters of {@code [A-Za-z0-9._-]}; names that begin with {@code consort.} are reserved
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the type has a handler at this member, or the group already has 1,024 other
     *     types
     */
    Registration register(String type, Handler handler);

    /**
     * Registers a decision function at this node, under a name that {@link CommitRule#named} refers to, until the
     * registration is closed. It stays registered when the node rejoins.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the name is taken
     */
    Registration register(String rule, DecisionFunction function);

    /**
     * Submits a change whose type is registered at this member. Its argument is copied before the call returns.
     *
     * @return the decision, which may be a rollback: see {@link Decision#committed}. Fails with
     *     {@link NotExecutedException} if no member has executed it, and with {@link OutcomeUnknownException} if some
     *     may have. The latter also happens when this node drops out of the group before it learns of the decision. The
     *     future completes as soon as the decision is made; the handler's {@code commit} may still be running.
     */
    CompletableFuture<Decision> submit(Change change);

    /**
     * Compares the histories of all members at one log position, without blocking other changes. In the returned
     * decision, each member's result is the head of its history. The result of a member whose head differs has the kind
     * {@link Result.Kind#DIVERGED}.
     */
    @Provisional
    CompletableFuture<Decision> compareHeads();

    /**
     * Returns the current history at this member. Its head covers all changes, but only recent records are retained. A
     * rejoining node returns its previous history until it has adopted the group's state. The history is empty before
     * the node has joined.
     */
    @Provisional
    History history();

    /** The model's statistics, sorted by name. */
    Statistics statistics();
}
