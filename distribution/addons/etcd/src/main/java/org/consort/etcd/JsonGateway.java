package org.consort.etcd;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Group;
import org.consort.Health;
import org.consort.Outcome;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves the routes as JSON on one HTTP/1.1 connection, in the format of etcd's gateway. It also serves the version,
 * health probes and metrics. Runs on the event loop.
 */
final class JsonGateway extends SimpleChannelInboundHandler<FullHttpRequest> {

    /** The maximum size of a request body, which is enough for the largest request in base64 encoding. */
    private static final int BODY_BYTES = 3 << 20;

    /** A connection without calls is closed after this time. */
    static final int IDLE_SECONDS = 300;

    private static final Pattern PATH = Pattern.compile("/v3(?:beta|alpha)?/(.+)");
    private static final Logger LOG = PlainTextLogger.of(JsonGateway.class);

    private final Routes routes;
    private final Store store;
    private @Nullable Call current;

    private JsonGateway(Routes routes, Store store) {
        this.routes = routes;
        this.store = store;
    }

    static void install(Channel channel, Routes routes, Store store) {
        channel.config()
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(GrpcMethods.SEND_BUFFER_BYTES / 2, GrpcMethods.SEND_BUFFER_BYTES));
        JsonGateway gateway = new JsonGateway(routes, store);
        channel.pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, IDLE_SECONDS),
                        new HttpServerCodec(),
                        new HttpServerKeepAliveHandler(),
                        new HttpObjectAggregator(BODY_BYTES),
                        gateway,
                        gateway.new GracefulClose());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isBusy()
                || !context.channel().isWritable()
                || request.decoderResult().isFailure()) {
            // Pipelining is not supported: a watch never ends, and a client that does not read must not fill the
            // memory.
            context.close();
            return;
        }
        Credentials credentials = new Credentials(
                request.headers().get(HttpHeaderNames.AUTHORIZATION, ""),
                "",
                PortSharing.isTrusted(context.channel()),
                Instant.now());
        JsonCall call = new JsonCall(
                context.channel(), credentials, "true".equals(request.headers().get("Grpc-Metadata-hasleader")));
        current = call;
        call.run(() -> dispatch(call, request));
    }

    private static JsonObject object(String name, String value) {
        JsonObject object = new JsonObject();
        object.addProperty(name, value);
        return object;
    }

    private void dispatch(JsonCall call, FullHttpRequest request) {
        String path = request.uri().split("\\?", 2)[0];
        if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
            throw EtcdError.own(
                    Status.PERMISSION_DENIED, "requests from web pages are refused, because any page could send them");
        } else if (path.equals("/version")) {
            JsonObject versions = object("etcdserver", ClusterService.VERSION);
            versions.addProperty("etcdcluster", ClusterService.CLUSTER_VERSION);
            call.respond(HttpResponseStatus.OK, versions.toString());
        } else if (path.equals("/health")) {
            call.await(
                    isHealthy(hasParameter(request, "serializable", "true")),
                    isHealthy -> call.respond(
                            isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                            object("health", isHealthy.toString()).toString()));
        } else if (path.equals("/livez")) {
            probe(call, isHealthy(true), "this node has left its group, or needs a restart");
        } else if (path.equals("/readyz")) {
            // Whether the group is available is for the read to show, which the client may exclude.
            boolean isReady = health().atLeast(Health.Severity.NOT_READY).stream()
                    .allMatch(problem -> problem.code().equals(Group.Condition.Kind.UNAVAILABLE.name()));
            probe(
                    call,
                    store.isJoining() || !isReady
                            ? CompletableFuture.completedFuture(false)
                            : isHealthy(hasParameter(request, "exclude", "linearizable_read")),
                    "this node is joining, can't reach a majority, is a missing voter, or has a model that does not serve");
        } else if (path.equals("/metrics")) {
            call.respond(
                    HttpResponseStatus.OK,
                    MetricsPage.CONTENT_TYPE,
                    routes.metrics().text(call.credentials()));
        } else if (request.method().equals(HttpMethod.POST)) {
            call.start(routes, route(path), request.content().toString(StandardCharsets.UTF_8));
        } else {
            route(path);
            throw EtcdError.own(Status.UNIMPLEMENTED, "use POST, not " + request.method());
        }
    }

    private static void probe(JsonCall call, CompletableFuture<Boolean> check, String otherwise) {
        call.await(
                check,
                passes -> call.respond(
                        passes ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "text/plain; charset=utf-8",
                        passes ? "ok\n" : otherwise + ": see 'consort status'\n"));
    }

    private Health health() {
        return Health.of(List.of(store.group()));
    }

    private static boolean hasParameter(FullHttpRequest request, String name, String value) {
        return new QueryStringDecoder(request.uri())
                .parameters()
                .getOrDefault(name, List.of())
                .contains(value);
    }

    /**
     * Checks the node's health. A serializable check looks only at this node. Liveness probes use it, so that a node is
     * not restarted because other nodes are down.
     */
    private CompletableFuture<Boolean> isHealthy(boolean isSerializable) {
        if (isSerializable) {
            return CompletableFuture.completedFuture(!store.hasLeft() && health().isLive());
        }
        return Outcome.of(store.group().readPoint()).thenApply(read -> read.isDone() && !store.awaitsFirstMajority());
    }

    private Route<?> route(String path) {
        Matcher versioned = PATH.matcher(path);
        String name = versioned.matches() ? versioned.group(1) : "";
        return routes.all().stream()
                .filter(route -> route.paths().contains(name))
                .findFirst()
                .orElseThrow(
                        () -> EtcdError.own(
                                Status.NOT_FOUND,
                                "no such path. This port serves etcd's v3 API, /version, /health, /livez, /readyz and /metrics"));
    }

    private boolean isBusy() {
        return current != null && !current.isEnded();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (current != null) {
            context.executor().execute(current::ready);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (current != null) {
            current.ended();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && !isBusy()) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        BrokenClasses.check(cause);
        LOG.debug("closing the connection of {}", context.channel().remoteAddress(), cause);
        context.close();
    }

    /**
     * Delays the closing of the connection until the current call has responded. This is the last handler in the
     * pipeline, so the other handlers can still close the connection immediately.
     */
    private final class GracefulClose extends ChannelOutboundHandlerAdapter {

        private boolean isClosing;

        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            isClosing = true;
            Runnable flushAndClose =
                    () -> context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> context.close(promise));
            if (current == null) {
                flushAndClose.run();
            } else {
                // Close in a later task, because a call writes its status only after it has run its end listeners.
                current.whenEnded(() -> context.executor().execute(flushAndClose));
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (isClosing && message instanceof HttpResponse response) {
                HttpUtil.setKeepAlive(response, false);
            }
            context.write(message, promise);
        }
    }
}
