package org.consort.etcd;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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

    @SuppressWarnings("unchecked") // A message's parser parses its own type.
    private <Q extends Message> ServerMethodDefinition<byte[], Message> define(Route<Q> route) {
        // On the heap, unknown fields can take a hundred times their size.
        Parser<Q> parser =
                DiscardUnknownFieldsParser.wrap((Parser<Q>) route.prototype().getParserForType());
        // A server only writes responses, so their marshaller needs no particular prototype.
        MethodDescriptor<byte[], Message> method = MethodDescriptor.newBuilder(
                        new BytesMarshaller(), ProtoLiteUtils.<Message>marshaller(EmptyResponse.getDefaultInstance()))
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
            return new GrpcCall<>(call, parser, loop, credentials, "true".equals(headers.get(HAS_LEADER)))
                    .start(routes, route, port.streams().starting());
        });
    }

    /** Leaves the parsing to the call, which knows whether its client may send that much. */
    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public byte[] parse(InputStream in) {
            try {
                return in instanceof KnownLength ? in.readNBytes(in.available()) : in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public InputStream stream(byte[] request) {
            return new ByteArrayInputStream(request);
        }
    }

    private static final class GrpcCall<Q extends Message> extends Call {

        private final ServerCall<byte[], Message> call;
        private final Parser<Q> parser;

        /** Null only if the call was refused. */
        private @Nullable AdmittedCall<Q> admitted;

        private boolean hasRequest;
        private boolean hasHeaders;

        GrpcCall(
                ServerCall<byte[], Message> call,
                Parser<Q> parser,
                EventLoop loop,
                Credentials credentials,
                boolean requiresLeader) {
            super(
                    loop,
                    Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                    credentials,
                    requiresLeader);
            this.call = call;
            this.parser = parser;
        }

        ServerCall.Listener<byte[]> start(Routes routes, Route<Q> route, StreamCounter.Usage usage) {
            if (route.streams()) {
                call.setOnReadyThreshold(SEND_BUFFER_BYTES);
            }
            run(() -> {
                admitted = routes.start(route, this);
                // This may deliver a request at once, so it must wait until gRPC has the listener.
                loop().execute(() -> run(this::requestOne));
            });
            return new Listener(route.streams(), usage);
        }

        private AdmittedCall<Q> admitted() {
            return Objects.requireNonNull(admitted);
        }

        private Q parse(byte[] request) {
            try {
                return parser.parseFrom(request);
            } catch (InvalidProtocolBufferException e) {
                throw EtcdError.own(Status.INTERNAL, "the request is not a valid protobuf message");
            }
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

        private final class Listener extends ServerCall.Listener<byte[]> {

            private final boolean streams;
            private final StreamCounter.Usage usage;

            Listener(boolean streams, StreamCounter.Usage usage) {
                this.streams = streams;
                this.usage = usage;
            }

            @Override
            public void onMessage(byte[] request) {
                hasRequest = true;
                usage.delivered(request.length);
                run(() -> admitted().parse(request.length, () -> admitted().onRequest(parse(request))));
            }

            @Override
            public void onHalfClose() {
                if (!hasRequest && !streams) {
                    close(Status.INVALID_ARGUMENT.withDescription("consort: the call has no request"));
                }
                run(() -> admitted().onHalfClose());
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
