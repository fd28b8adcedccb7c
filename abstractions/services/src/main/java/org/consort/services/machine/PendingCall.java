package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A call from this member that waits for its result.
 *
 * @param id see {@link CallIds}; empty if the call has none
 * @param result completes with the encoded result, or exceptionally with a {@link org.consort.ConsortException}
 * @param blocks true if the only consumer of the result is a blocked thread, in which case any thread may complete the
 *     future
 */
record PendingCall(String service, String id, CompletableFuture<ByteBuffer> result, boolean blocks) {}
