package org.consort.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Registration;
import org.osgi.annotation.versioning.ProviderType;

/** Implemented by a {@link Group} whose user, such as a bundle, can end while the node stays a member. Thread-safe. */
@ProviderType
public interface ClientScope {

    /**
     * Sends a request when the user has ended and its own calls are refused, unless the registration is closed first.
     * The request is repeated until it is answered, or this member leaves or rejoins.
     *
     * @param request gets the node's own group. It must be idempotent, and must not block
     */
    Registration sendAtEnd(Function<Group, CompletableFuture<?>> request);
}
