package org.consort.collectives;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A fixed set of members with ranks, which perform collective operations together, as in MPI. Every member must call
 * the same operations in the same order, with the same root, reduction and element type. An operation completes when
 * all members have called it and have their results.
 *
 * <p><b>Failures.</b> An operation succeeds at all members or at none. If a member crashes, leaves the view or closes
 * the communicator, all other members get the same {@link RejectedException} from the same operation, and from all
 * later operations. The exception's error code is a {@link CollectiveError}. {@link #recover} then returns the
 * communicator with which the surviving members continue. A member that is itself excluded from the group gets an
 * {@link OutcomeUnknownException}, and has lost its rank. The same applies to a member on which this model's bundle is
 * updated.
 *
 * <p><b>Data</b> is an array of {@code byte}, {@code short}, {@code int}, {@code long}, {@code float} or
 * {@code double}, or the remaining elements of the corresponding {@link java.nio.Buffer}. It may have up to
 * {@link #DATA_LIMIT_BYTES}, and is copied before the call returns. A result is a new array, or a new buffer on the
 * heap. Other types, larger data and a root rank that no member has cause an {@link IllegalArgumentException}.
 *
 * <p><b>Threads.</b> All methods may be called from any thread. Up to 1,024 operations may be outstanding. A further
 * call {@linkplain Group waits for room}, even if the communicator was joined through the non-blocking view. If it is
 * refused, the communicator is revoked. Operations run one at a time, in the order of the calls. Futures complete on
 * the {@linkplain Group callback thread}. They have no timeout. Cancelling a future, or letting it
 * {@linkplain CompletableFuture#orTimeout time out}, {@linkplain #revoke revokes} the communicator; the operation may
 * still succeed at the other members.
 */
@ProviderType
public interface Communicator extends AutoCloseable {

    /** The maximum size of one member's data in an operation, in bytes. */
    int DATA_LIMIT_BYTES = 256 << 20;

    /**
     * Returns the communicator's ID, which is the same at all members, and greater for each later communicator of the
     * same name. Use it to recognize stale direct messages that were sent before a failure.
     */
    long id();

    /** This member's rank, from 0 to {@code size() - 1}. */
    int rank();

    /** The number of ranks, including those that are {@linkplain FailureMode#BLANK blank}. */
    int size();

    /**
     * Returns the members by rank, in ascending order of rank. Blank ranks are omitted. Use the member IDs to send
     * {@linkplain Messenger direct messages}.
     */
    Map<Integer, MemberId> members();

    /**
     * Returns the ranks whose members had not completed any operation when this communicator started, and so may lack
     * the application's state. Send that state in the first operation, because a member no longer counts as new once it
     * has completed an operation.
     */
    Set<Integer> newRanks();

    /**
     * Returns the number of operations that have succeeded. Once {@link #recover} has completed, the number is final,
     * and the same at all surviving members. A member that stopped waiting for an operation can use it to find out
     * whether that operation succeeded at the other members.
     */
    long completedOperations();

    /** Returns a future that completes when all members have reached this barrier. */
    CompletableFuture<Void> barrier();

    /**
     * Copies the root's data to all members.
     *
     * @param data the data to copy; at members other than the root, only its type matters
     */
    <A> CompletableFuture<A> broadcast(A data, int root);

    /**
     * Splits the root's data into {@link #size} consecutive parts, and gives each member its part. With n elements,
     * rank r gets the elements from index {@code n * r / size()} (inclusive) to {@code n * (r + 1) / size()}
     * (exclusive). The part of a blank rank is dropped.
     *
     * @param data the data to split; at members other than the root, only its type matters
     */
    <A> CompletableFuture<A> scatter(A data, int root);

    /**
     * Collects the data of all members at the root. The lengths may differ.
     *
     * @return at the root, the data by rank, with no elements for a blank rank. At the other members, an empty list
     */
    <A> CompletableFuture<List<A>> gather(A data, int root);

    /** Like {@link #gather}, but every member gets the result. */
    <A> CompletableFuture<List<A>> allGather(A data);

    /**
     * Combines the data of all members, element by element. The lengths must be equal.
     *
     * @return the result at the root, and no elements at the other members
     */
    <A> CompletableFuture<A> reduce(A data, Reduction reduction, int root);

    /**
     * Like {@link #reduce}, but every member gets the result. The result is bit-for-bit identical at all members, even
     * for floating-point numbers.
     */
    <A> CompletableFuture<A> allReduce(A data, Reduction reduction);

    /**
     * Makes all operations that the group has not completed yet fail at all members, with
     * {@link CollectiveError#REVOKED}. Call it when this member can't continue with the computation, so that the other
     * members do not wait for it.
     *
     * @param why the reason, which is included in the exception's detail; only the first 200 characters are sent
     */
    void revoke(String why);

    /**
     * Returns the next communicator after a failure, according to the {@link FailureMode}. The new communicator starts
     * when every remaining member has called this method or has closed this communicator. If there was no failure, this
     * revokes the communicator first. A second call returns the same future.
     *
     * @return fails with {@link CollectiveError#ABORTED} under {@link FailureMode#ABORT}. Cancelling the future closes
     *     the communicator
     */
    CompletableFuture<Communicator> recover();

    /**
     * Leaves this communicator and any successors that {@link #recover} has returned. Outstanding operations fail. The
     * members that continue treat this like a crash of this member. Does not block.
     */
    @Override
    void close();
}
