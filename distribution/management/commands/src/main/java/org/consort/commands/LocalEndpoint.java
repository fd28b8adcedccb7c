package org.consort.commands;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.ThreadNames;
import org.consort.spi.access.Role;
import org.slf4j.Logger;

/**
 * Calls the routes directly inside the container, with all permissions. It is only for users of the container's shell
 * or admin socket, who control the process anyway.
 *
 * @param node the services of this node
 * @param isDisconnected returns true once the user has disconnected
 */
public record LocalEndpoint(NodeServices node, BooleanSupplier isDisconnected) implements Endpoint {

    private static final Logger AUDIT = PlainTextLogger.of("org.consort.http.audit");
    private static final int BODY_LIMIT_BYTES = 16 << 20;

    @Override
    public boolean isInContainer() {
        return true;
    }

    @Override
    public int exchange(Request request, OutputStream out) throws IOException {
        byte[] body = request.body().orElse(new byte[0]);
        return exchange(request, request.upload().orElse(new ByteArrayInputStream(body)), body.length, out);
    }

    /** Executes a request whose body is read from a stream, and writes the response's body to {@code out}. */
    public int exchange(Request request, InputStream body, int bodyBytes, OutputStream out) throws IOException {
        ApiResponse response = respond(new LocalCaller(request, body, isDisconnected), bodyBytes);
        if (response.content() instanceof StreamedBody stream) {
            stream.run(out);
        } else {
            out.write(Json.write(response.content()));
        }
        return response.status();
    }

    private ApiResponse respond(LocalCaller caller, int bodyBytes) throws IOException {
        try {
            String[] target = caller.request.target().split("\\?", 2);
            Routes.Found found = node.extensions().routes().find(caller.request.method(), target[0]);
            Route route = found.route();
            int length = route.load() == Route.Load.UPLOAD ? 0 : bodyBytes;
            if (length > BODY_LIMIT_BYTES) {
                throw new Problem(Problem.TOO_LARGE, "too-large", "the request exceeds the limit of 16 MiB");
            }
            byte[] body = new byte[length];
            new DataInputStream(caller.input).readFully(body);
            ApiResponse response =
                    execute(route, new ApiRequest(caller, found, target.length > 1 ? target[1] : "", body, node));
            if (!route.method().equals("GET") && (route.role() == Role.OPERATE || route.isLocalOnly())) {
                ThreadNames.hiddenDuring(() -> AUDIT.info("{} status={}", caller, response.status()));
            } else if (!route.method().equals("GET")) {
                ThreadNames.hiddenDuring(() -> AUDIT.debug("{} status={}", caller, response.status()));
            }
            return response;
        } catch (RuntimeException e) {
            return Problem.of(e).response();
        }
    }

    private ApiResponse execute(Route route, ApiRequest request) {
        try {
            ApiResponse response = route.handler().response(request);
            return response.content() instanceof PendingBody pending ? await(pending) : response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Refusals.unknown("the command was interrupted, or its client has disconnected")
                    .response();
        } catch (RuntimeException e) {
            return Problem.of(e).response();
        }
    }

    /**
     * Waits for a pending response, and abandons the request if the user disconnects. A disconnected user must not be
     * granted a lock.
     */
    private ApiResponse await(PendingBody pending) throws InterruptedException {
        CountDownLatch known = new CountDownLatch(1);
        pending.response().whenComplete((response, failure) -> known.countDown());
        try {
            for (boolean isKnown = false; !isKnown; ) {
                isKnown = known.await(1, TimeUnit.SECONDS);
                if (isDisconnected.getAsBoolean()) {
                    throw new InterruptedException();
                }
            }
            return pending.response().join();
        } catch (InterruptedException e) {
            pending.giveUp().run();
            throw e;
        }
    }

    /**
     * The caller of a local request. The class is not public, so that other bundles can't create a caller that is
     * treated as local.
     */
    record LocalCaller(Request request, InputStream input, BooleanSupplier isDisconnected) implements Caller {
        @Override
        public boolean isAuthenticated() {
            return true;
        }

        @Override
        public boolean hasRole(Role role) {
            return true;
        }

        @Override
        public boolean isOwn() {
            return true;
        }

        @Override
        public boolean isFromPage() {
            return false;
        }

        @Override
        public boolean isAbandoned() {
            return isDisconnected.getAsBoolean();
        }

        @Override
        public void audit(String what) {
            ThreadNames.hiddenDuring(() -> AUDIT.info("{} {}", this, what));
        }

        @Override
        public Duration timeout() {
            return request.timeout().orElse(Duration.ofSeconds(30));
        }

        @Override
        public <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time) {
            return future.copy().orTimeout(time.toNanos(), TimeUnit.NANOSECONDS);
        }

        /** Describes the request for the audit log. Omits the query, which may contain data keys. */
        @Override
        public String toString() {
            return "client=local " + request.method() + " " + request.target().replaceFirst("\\?.*", "");
        }
    }
}
