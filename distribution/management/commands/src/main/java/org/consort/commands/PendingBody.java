package org.consort.commands;

import java.util.concurrent.CompletableFuture;

/**
 * The content of a response that completes later. No thread blocks while it is pending.
 *
 * @param response completes with the response, or fails with a {@link Problem}
 * @param giveUp is called if the client has disconnected. It may be called after the response has completed, and may be
 *     called twice
 */
public record PendingBody(CompletableFuture<ApiResponse> response, Runnable giveUp) {}
