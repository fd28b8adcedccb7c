package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A call from this member that waits for its result.
 *
 * @param id see {@link CallIds}; empty if the call has none
 * @param result completes with the encoded result, or exceptionally with a {@link org.consort.ConsortException}
 * @param blocks true if only a blocked thread waits for the result: then any thread may complete it
 */
record PendingCall(String service, String id, CompletableFuture<ByteBuffer> result, boolean blocks) {}
