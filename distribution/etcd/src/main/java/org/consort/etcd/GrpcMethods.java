package org.consort.etcd;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.HandlerRegistry;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.consort.etcd.proto.EmptyResponse;
import org.jspecify.annotations.Nullable;

/** Serves the routes over gRPC. Event loop. */
final class GrpcMethods extends HandlerRegistry {

    /** A client is slow if more than this waits for it in one call. */
    static final int SEND_BUFFER_BYTES = 256 << 10;

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Routes routes;
    private final EventLoop loop;
    private final PortSharing port;
    private final Map<String, ServerMethodDefinition<?, ?>> byName = new HashMap<>();

    GrpcMethods(Routes routes, EventLoop loop, PortSharing port) {
        this.routes = routes;
        this.loop = loop;
        this.port = port;
        routes.all().forEach(route -> byName.put(route.name(), define(route)));
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        return byName.get(name);
    }

    private <Q extends Message> ServerMethodDefinition<Q, Message> define(Route<Q> route) {
        // A server only writes responses, so their marshaller needs no particular prototype.
        MethodDescriptor<Q, Message> method = MethodDescriptor.newBuilder(
                        new RequestMarshaller<>(route.prototype()),
                        ProtoLiteUtils.<Message>marshaller(EmptyResponse.getDefaultInstance()))
                .setFullMethodName(route.name())
                .setType(
                        route.streams()
                                ? MethodDescriptor.MethodType.BIDI_STREAMING
                                : MethodDescriptor.MethodType.UNARY)
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> {
            String token =
                    Objects.requireNonNullElse(headers.get(TOKEN), Objects.toString(headers.get(AUTHORIZATION), ""));
            String commonName = port.commonName(call.getAttributes());
            Credentials credentials = new Credentials(token, commonName, Instant.now());
            return new GrpcCall<>(call, loop, credentials, "true".equals(headers.get(HAS_LEADER))).start(routes, route);
        });
    }

    /** Discards unknown fields. On the heap, they can take a hundred times their size. */
    private static final class RequestMarshaller<Q extends Message> implements MethodDescriptor.Marshaller<Q> {

        private final Parser<Q> parser;

        @SuppressWarnings("unchecked") // A message's parser parses its own type.
        RequestMarshaller(Q prototype) {
            parser = DiscardUnknownFieldsParser.wrap((Parser<Q>) prototype.getParserForType());
        }

        @Override
        public Q parse(InputStream in) {
            try {
                return parser.parseFrom(in instanceof KnownLength ? in.readNBytes(in.available()) : in.readAllBytes());
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("invalid protobuf message")
                        .withCause(e)
                        .asRuntimeException();
            }
        }

        @Override
        public InputStream stream(Q request) {
            return request.toByteString().newInput();
        }
    }

    private static final class GrpcCall<Q extends Message> extends Call {

        private final ServerCall<Q, Message> call;
        private Handler<Q> handler = request -> {};
        private boolean hasRequest;
        private boolean hasHeaders;

        GrpcCall(ServerCall<Q, Message> call, EventLoop loop, Credentials credentials, boolean requiresLeader) {
            super(loop, credentials, requiresLeader);
            this.call = call;
        }

        ServerCall.Listener<Q> start(Routes routes, Route<Q> route) {
            if (route.streams()) {
                call.setOnReadyThreshold(SEND_BUFFER_BYTES);
            }
            run(() -> {
                handler = routes.start(route, this);
                // This may deliver a request at once, so it must wait until gRPC has the listener.
                loop().execute(() -> run(this::requestOne));
            });
            return new Listener(route.streams());
        }

        @Override
        protected void write(Message response) {
            if (!hasHeaders) {
                hasHeaders = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(response);
        }

        @Override
        protected void finish(Status status) {
            call.close(status, new Metadata());
        }

        @Override
        protected void requestOne() {
            call.request(1);
        }

        @Override
        boolean isReady() {
            return call.isReady();
        }

        private final class Listener extends ServerCall.Listener<Q> {

            private final boolean streams;

            Listener(boolean streams) {
                this.streams = streams;
            }

            @Override
            public void onMessage(Q request) {
                hasRequest = true;
                run(() -> handler.onRequest(request));
            }

            @Override
            public void onHalfClose() {
                if (!hasRequest && !streams) {
                    close(Status.INVALID_ARGUMENT.withDescription("consort: the call has no request"));
                }
                run(handler::onHalfClose);
            }

            @Override
            public void onReady() {
                ready();
            }

            @Override
            public void onCancel() {
                ended();
            }

            @Override
            public void onComplete() {
                ended();
            }
        }
    }
}
