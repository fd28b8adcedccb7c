package org.consort.collectives;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.spi.model.Cancellable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The model for collective operations. It forms {@linkplain Communicator communicators} from members of the group.
 *
 * <pre>{@code
 * try (Communicator world = group.get(Collectives.class).join("job", 3, FailureMode.ABORT).join()) {
 *     long[] total = world.allReduce(new long[] {count}, Reduction.SUM).join();
 * }
 * }</pre>
 */
@ProviderType
public interface Collectives {

    /** The maximum number of members in a communicator. */
    int SIZE_LIMIT = 256;

    /**
     * Joins the communicator of this name, which starts when {@code size} members have joined. They get their ranks in
     * the order of the view. Under {@link FailureMode#REBUILD}, a member that joins later is a spare: it waits until a
     * rank is free. The name can be used again when all members have closed the communicator.
     *
     * <p>The future has no timeout. Cancelling it, or letting it {@linkplain CompletableFuture#orTimeout time out},
     * withdraws this member.
     *
     * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @param size 1 to {@link #SIZE_LIMIT}; the same at all members
     * @param mode the same at all members
     * @return fails with a {@link RejectedException} whose code is {@link CollectiveError#MISMATCH},
     *     {@link CollectiveError#ALREADY_STARTED} or {@link CollectiveError#TOO_MANY}. Fails with a
     *     {@link NotExecutedException} if this node is not in the group, or has joined this communicator already, and
     *     with an {@link org.consort.OutcomeUnknownException} if it is excluded while it waits. A spare that was not
     *     needed gets {@link CollectiveError#ENDED}
     * @throws IllegalArgumentException if the name or the size is invalid
     */
    @Cancellable
    CompletableFuture<Communicator> join(String name, int size, FailureMode mode);

    /**
     * Returns a description of each communicator of the group, by name, that lists the members that the communicator is
     * waiting for. Use it to find out why a call does not complete.
     */
    CompletableFuture<Map<String, String>> status();
}
