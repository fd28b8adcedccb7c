package org.consort.control;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;

/**
 * Changes the state of many members as a unit, and records all changes in one order.
 *
 * <p>A change goes through these steps: it gets its position in the log; its targets {@link ChangeHandler#prepare prepare}
 * it; the group agrees on their results; its {@link CommitRule} decides, the same at every member; all members commit or roll
 * back; the history grows by one record. Every change is decided by the time its time limit expires.
 *
 * <p>Get it once, by {@code group.abstraction(Control.class)}: it stays the same for as long as the group is held. Register
 * handlers once too, right after {@code join} and before waiting for {@code joined()}: until a type has a handler, its
 * changes are kept, up to 4 MiB; beyond that, the type can't be used at this member any more. Handlers and rules stay
 * registered when this node is declared dead and rejoins: they are in force from the first change that the new incarnation
 * sees, after a {@link Handler#restore}.
 *
 * <p>While this node is not in the group's view, submissions fail with
 * {@link org.consort.Outcome.Reason#NOT_A_MEMBER}; while the model's bundle is being updated, with
 * {@link org.consort.Outcome.Reason#BUSY}. Handlers stay registered during an update too, and get a {@link Handler#restore}
 * after it.
 */
public interface Control {

    /**
     * Registers the handler for a type of changes at this node, until the registration is closed. It stays registered when
     * the node rejoins. If the group has changed the type's state before, the handler first gets that state
     * ({@link Handler#restore}) and the changes committed since. Closing saves the handler's state, so that another handler
     * can take over.
     *
     * @param type 1 to 64 characters of {@code [A-Za-z0-9._-]}; names that begin with {@code consort.} are Consort's own
     * @throws IllegalArgumentException if the name is not a name
     * @throws IllegalStateException if the type has a handler at this member, or changes were missed because it had none for
     *     too long, or the group already has 1,024 other types
     */
    Registration register(String type, Handler handler);

    /**
     * Registers a decision function at this node, under a name that {@link CommitRule#named} refers to, until the registration is
     * closed. It stays registered when the node rejoins.
     *
     * @throws IllegalArgumentException if the name is not a name
     * @throws IllegalStateException if the name is taken
     */
    Registration register(String rule, DecisionFunction judgement);

    /**
     * Submits a change whose type is registered at this member. Its argument is copied before the call returns.
     *
     * @return the decision, which may be a rollback: see {@link Decision#committed}. Fails with {@link NotExecutedException} if
     *     the change was not ordered, and with {@link OutcomeUnknownException} if it may have been. The latter also happens when this node drops out of the
     *     group before it learns of the decision. The future completes as soon as the decision is made; the handler's
     *     {@code commit} may still be running.
     */
    CompletableFuture<Decision> submit(Change change);

    /**
     * Compares the histories of all members at one log position, without stopping anything. The decision has each member's
     * head as its result; a member whose head differs has {@link Result.Kind#DIVERGED}.
     */
    CompletableFuture<Decision> compareHeads();

    /**
     * The current history at this member: its head covers all changes, its records are those that are kept. A node that
     * rejoins shows the last history that it knew, until it has adopted the group's state. It is empty before the node has joined.
     */
    History history();

    /** Statistics: values by name, sorted. */
    Map<String, String> statistics();
}
