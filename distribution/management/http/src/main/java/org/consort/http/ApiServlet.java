package org.consort.http;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Caller;
import org.consort.commands.NodeServices;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.commands.Route;
import org.consort.commands.Routes;
import org.consort.commands.StreamedBody;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.access.Role;
import org.slf4j.Logger;

/**
 * Serves the requests of the HTTP API. A request occupies a thread only while a handler processes it or waits for the
 * group: see {@link Exchange}. The number of such requests is limited, so that a slow group can't exhaust the memory.
 */
final class ApiServlet extends HttpServlet {

    private static final long serialVersionUID = 1L;
    private static final Logger LOG = PlainTextLogger.of(ApiServlet.class);
    private static final byte[] NO_BODY = {};
    private static final long STOP_MILLIS = 2_000;

    private final transient NodeServices node;
    private final transient HttpSettings.Bounds bounds;
    private final transient PulseHandlers pulses;
    private final transient EventStreams streams;
    private final transient AuditLog audit;
    private final transient Semaphore room;
    private final transient Exchanges exchanges = new Exchanges();
    private final transient Semaphore reserve = new Semaphore(HttpListener.RESERVED_THREADS);

    ApiServlet(NodeServices node, HttpSettings.Bounds bounds, AuditLog audit) {
        this.audit = audit;
        this.node = node;
        this.bounds = bounds;
        this.streams = new EventStreams(bounds);
        this.pulses = new PulseHandlers(streams.room());
        node.setServerRoutes(Stream.concat(Stream.of(streams.route()), pulses.routes().stream())
                .toList());
        this.room = new Semaphore(bounds.requests());
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (exchanges.isStopping()) {
            ProblemPage.send(Refusals.stopping(), request, response);
            return;
        }
        exchanges.begin();
        BodyMemory parsed = exchanges.parsedMemoryOf(request);
        boolean isAsync = false;
        try {
            Routes.Found found = routes().find(request.getMethod(), request.getRequestURI());
            if (streams.isFor(found.route(), request)) {
                ApiRequest asked = check(request, found, NO_BODY);
                streams.serve(asked, request, response);
            } else if (needsBody(found.route()) && BodyReader.hasBody(request)) {
                Exchange exchange = exchanges.begin(request, response);
                isAsync = true;
                BodyReader.read(exchange, request, bounds)
                        .thenApply(body -> answer(request, found, body))
                        .exceptionally(failure -> Problem.of(failure).response())
                        .thenAccept(exchange::send);
            } else {
                ApiResponse answer = answer(request, found, NO_BODY);
                if (answer.content() instanceof StreamedBody stream) {
                    BodyWriter.writeHeaders(answer, response, -1);
                    stream.run(response.getOutputStream());
                } else {
                    exchanges.begin(request, response).send(answer);
                }
            }
        } catch (Problem e) {
            audit.responded(request, Role.READ, e.response().status());
            ProblemPage.send(e, request, response);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            BodyWriter.send(stopping(), response);
        } finally {
            if (!isAsync) {
                parsed.release();
            }
            exchanges.end();
        }
    }

    private static boolean needsBody(Route route) {
        return !route.method().equals("GET") && route.load() != Route.Load.UPLOAD;
    }

    private ApiResponse answer(HttpServletRequest request, Routes.Found found, byte[] body) {
        ApiResponse response = response(request, found, body);
        audit.responded(request, found.route().role(), response.status());
        return response;
    }

    private ApiResponse response(HttpServletRequest request, Routes.Found found, byte[] body) {
        Route route = found.route();
        Semaphore permits = route.load() == Route.Load.OPERATOR ? reserve : room;
        boolean waits = route.load() == Route.Load.GROUP || route.load() == Route.Load.OPERATOR;
        if (waits && !permits.tryAcquire()) {
            return new Problem(
                            Problem.UNAVAILABLE,
                            "busy",
                            "too many requests are waiting on this node: see 'requests.limit' in org.consort.http.cfg")
                    .later()
                    .response();
        }
        try {
            ApiRequest asked = check(request, found, body);
            return route.handler().response(asked);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return stopping();
        } catch (RuntimeException e) {
            return Problem.of(e).response();
        } finally {
            if (waits) {
                permits.release();
            }
        }
    }

    private static ApiResponse stopping() {
        return Refusals.unknown("the server is stopping").response();
    }

    /** Registers a group with the servlet's pulse and event streams. */
    void add(Group group) {
        pulses.add(group);
        streams.add(group);
    }

    /** Unregisters a group from the servlet's pulse and event streams. */
    void remove(Group group) {
        pulses.remove(group);
        streams.remove(group);
    }

    /** Returns the role that a request's route needs, or empty if there is no such route. */
    Optional<Role> roleFor(HttpServletRequest request) {
        try {
            return Optional.of(routes().find(request.getMethod(), request.getRequestURI())
                    .route()
                    .role());
        } catch (Problem noRoute) {
            return Optional.empty();
        }
    }

    Routes routes() {
        return node.extensions().httpRoutes();
    }

    /**
     * Wraps an HTTP request for its handler, and checks that the client may use the route.
     *
     * @throws Problem if the client may not use the route
     */
    ApiRequest check(HttpServletRequest request, Routes.Found found, byte[] body) {
        Caller caller = new HttpCaller(
                request,
                Duration.ofMillis(bounds.timeoutMillis()),
                audit,
                exchanges,
                exchanges.parsedMemoryOf(request));
        return new ApiRequest(caller, found, request.getQueryString(), body, node);
    }

    /** Ends all event streams, and waits briefly for the other requests in progress to finish. Idempotent. */
    void close() {
        if (exchanges.isStopping()) {
            return;
        }
        node.setServerRoutes(List.of());
        streams.close();
        pulses.close();
        if (!exchanges.stop(STOP_MILLIS)) {
            LOG.info("stopping the server although some requests are still in progress");
        }
    }
}
