package org.consort.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Registration;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lets a library register a clean-up request for the time when its client stops. Implemented by a {@link Group} whose
 * client, such as an OSGi bundle, can stop while the node remains a member. Thread-safe.
 */
@ProviderType
public interface ClientScope {

    /**
     * Registers a request that is sent when the client has stopped and its own calls are refused. Closing the
     * registration before then cancels the request. The request is retried until it is answered, or this member leaves
     * or rejoins.
     *
     * @param request sends the request through the group that it is given, which is the non-blocking view of the node's
     *     own group. It must be idempotent, and must not block
     */
    Registration sendAtEnd(Function<Group, CompletableFuture<?>> request);
}
