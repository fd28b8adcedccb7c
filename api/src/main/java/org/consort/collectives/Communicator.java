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
 * the communicator, all others get the same {@link RejectedException} from the same operation, and from all later ones.
 * Its code is a {@link CollectiveError}. {@link #recover} then returns the communicator with which they continue. A
 * member that is itself excluded from the group gets an {@link OutcomeUnknownException}, and has lost its rank. So does
 * a member whose bundle of this model is updated.
 *
 * <p><b>Data</b> is an array of {@code byte}, {@code short}, {@code int}, {@code long}, {@code float} or
 * {@code double}, or the remaining elements of the corresponding {@link java.nio.Buffer}. It may have up to
 * {@link #DATA_LIMIT_BYTES}, and is copied before the call returns. A result is a new array, or a new buffer on the
 * heap. Other types, larger data and a root without a member cause an {@link IllegalArgumentException}.
 *
 * <p><b>Threads.</b> All methods may be called from any thread, and none blocks. Up to 1,024 operations may be
 * outstanding, and one more revokes the communicator. They run one at a time, in the order of the calls. Futures
 * complete on the {@linkplain Group callback thread}. They have no timeout. Cancelling one, or letting it
 * {@linkplain CompletableFuture#orTimeout time out}, {@linkplain #revoke revokes} the communicator; the operation may
 * still succeed at the others.
 */
@ProviderType
public interface Communicator extends AutoCloseable {

    /** The maximum size of one member's data in an operation, in bytes. */
    int DATA_LIMIT_BYTES = 256 << 20;

    /**
     * The same at all members, and greater for each later communicator of this name. Use it to recognize direct
     * messages from before a failure.
     */
    long id();

    /** This member's rank, from 0 to {@code size() - 1}. */
    int rank();

    /** The number of ranks, including those that are {@linkplain FailureMode#BLANK blank}. */
    int size();

    /**
     * The members by rank, in ascending order. A blank rank is missing. Use them for {@linkplain Messenger direct
     * messages}.
     */
    Map<Integer, MemberId> members();

    /**
     * The ranks whose members had completed no operation when this communicator started, and so may lack the
     * application's state. Send that state in the first operation: after it, a member no longer counts as new.
     */
    Set<Integer> newRanks();

    /**
     * How many operations have succeeded. Once {@link #recover} has completed, this is final, and the same at all
     * survivors. A member that has given up waiting for an operation learns here whether the others have its result.
     */
    long completedOperations();

    /** Waits for all members. */
    CompletableFuture<Void> barrier();

    /**
     * Copies the root's data to all members.
     *
     * @param data at the other members, only its type counts
     */
    <A> CompletableFuture<A> broadcast(A data, int root);

    /**
     * Splits the root's data into {@link #size} consecutive parts, and gives each member its part. With n elements,
     * rank r gets those from {@code n * r / size()} to before {@code n * (r + 1) / size()}. The part of a blank rank is
     * dropped.
     *
     * @param data at the other members, only its type counts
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
     * Like {@link #reduce}, but every member gets the result. All get the same bits, also for floating-point numbers.
     */
    <A> CompletableFuture<A> allReduce(A data, Reduction reduction);

    /**
     * Makes all operations that the group has not completed yet fail at all members, with
     * {@link CollectiveError#REVOKED}. Call it when this member can't continue with the computation, so that the others
     * do not wait for it.
     *
     * @param why a part of the exception's detail; only the first 200 characters are sent
     */
    void revoke(String why);

    /**
     * Returns the next communicator after a failure, according to the {@link FailureMode}. It starts when every
     * remaining member has called this method or has closed this communicator. If there was no failure, this revokes
     * the communicator first. A second call returns the same future.
     *
     * @return fails with {@link CollectiveError#ABORTED} under {@link FailureMode#ABORT}. Cancelling it closes the
     *     communicator
     */
    CompletableFuture<Communicator> recover();

    /**
     * Leaves this communicator and those that {@link #recover} has returned. Outstanding operations fail. To members
     * that continue, this is the same as a crash. Does not wait.
     */
    @Override
    void close();
}
