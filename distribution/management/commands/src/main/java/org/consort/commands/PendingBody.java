package org.consort.commands;

import java.util.concurrent.CompletableFuture;

/**
 * The content of a response that may not be known for a while. No thread waits for it.
 *
 * @param response becomes known; may end with a {@link Problem}
 * @param giveUp is called if the client has disconnected, perhaps after the response has become known, and perhaps
 *     twice
 */
public record PendingBody(CompletableFuture<ApiResponse> response, Runnable giveUp) {}
