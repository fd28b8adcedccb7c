package org.consort.objects;

import java.util.concurrent.CompletableFuture;
import org.consort.Provisional;
import org.consort.spi.ThreadRole;

/**
 * An entry of a {@link DistributedMap} that exists while this node is a member of the group, until it is closed.
 *
 * <p>The group removes the entry when the member leaves, crashes or is excluded, or when the bundle that has written it
 * stops. <b>Until it is closed, this node writes the entry again whenever its key is absent</b>, with its first value:
 * after a rejoin, but also after a {@code remove} or {@code clear}.
 *
 * <p>{@code compute} and {@code merge} keep the entry ephemeral, on any member, unless their view has a time to live or
 * a maximum size. After any other write of the key, the entry is that writer's, and closing this object does not remove
 * it. A second {@code putEphemeral} of the key on this node takes the place of the first. Thread-safe.
 */
@Provisional
public final class EphemeralEntry implements AutoCloseable {

    private final EphemeralRow row;

    EphemeralEntry(EphemeralRow row) {
        this.row = row;
    }

    /**
     * Returns a future that completes when the entry has been written for the first time. The write is repeated for as
     * long as the group is unavailable and the entry is open. If the group refuses it, the future fails, and the entry
     * is closed. Cancelling the future has no effect.
     */
    public CompletableFuture<Void> written() {
        return row.written.copy();
    }

    /**
     * Closes the entry without blocking. The removal is repeated until the group has answered or this node has left,
     * and then the future completes.
     */
    public CompletableFuture<Void> removeAsync() {
        row.close();
        return row.removed.copy();
    }

    /**
     * Removes the entry, and waits for that, except in a callback of a group. If the group is unavailable, this method
     * returns after 30 s, and the removal continues in the background. A second call changes nothing.
     */
    @Override
    public void close() {
        CompletableFuture<Void> removed = removeAsync();
        if (ThreadRole.mayWait()) {
            row.table.session().await(removed, Deadline.forRequest());
        }
    }
}
