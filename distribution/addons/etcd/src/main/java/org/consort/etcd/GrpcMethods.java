package org.consort.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.ChannelFuture;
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

/** Serves the routes over gRPC. Runs on the event loop. */
final class GrpcMethods extends HandlerRegistry {

    /** A client counts as slow if more than this many bytes are waiting to be sent to it in one call. */
    static final int SEND_BUFFER_BYTES = 256 << 10;

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Routes routes;
    private final PortSharing port;
    private final Map<String, ServerMethodDefinition<?, ?>> byName = new HashMap<>();

    GrpcMethods(Routes routes, PortSharing port) {
        this.routes = routes;
        this.port = port;
        routes.all().forEach(route -> byName.put(route.name(), define(route)));
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        return byName.get(name);
    }

    @SuppressWarnings("unchecked") // The cast is safe, because a message's parser returns messages of the same type.
    private <Q extends Message> ServerMethodDefinition<byte[], Message> define(Route<Q> route) {
        // Discard unknown fields, because on the heap they can take a hundred times their encoded size.
        Parser<Q> parser =
                DiscardUnknownFieldsParser.wrap((Parser<Q>) route.prototype().getParserForType());
        // A server writes responses but never parses them, so any prototype will do for the response marshaller.
        MethodDescriptor<byte[], Message> method = MethodDescriptor.newBuilder(
                        new BytesMarshaller(), ProtoLiteUtils.<Message>marshaller(EmptyResponse.getDefaultInstance()))
                .setFullMethodName(route.name())
                // With UNARY, gRPC would delay the headers until it sends the response, and it does not see a response
                // that is sent in chunks.
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> {
            String token =
                    Objects.requireNonNullElse(headers.get(TOKEN), Objects.toString(headers.get(AUTHORIZATION), ""));
            String commonName = port.commonName(call.getAttributes());
            StreamCounter.Usage usage = port.streams().starting();
            Credentials credentials =
                    new Credentials(token, commonName, PortSharing.isTrusted(usage.channel()), Instant.now());
            return new GrpcCall<>(call, parser, usage, credentials, "true".equals(headers.get(HAS_LEADER)))
                    .start(routes, route);
        });
    }

    /**
     * Passes a request on as raw bytes. The call parses the bytes later, after checking that its client may send a
     * request of that size.
     */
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

        /** The space reserved for a protobuf tag and a length. */
        private static final int PREFIX_BYTES = 16;

        private final ServerCall<byte[], Message> call;
        private final Parser<Q> parser;
        private final StreamCounter.Usage usage;

        /** The handler of the call's requests; null only if the call was rejected. */
        private @Nullable AdmittedCall<Q> admitted;

        private boolean hasRequest;
        private boolean hasHeaders;

        GrpcCall(
                ServerCall<byte[], Message> call,
                Parser<Q> parser,
                StreamCounter.Usage usage,
                Credentials credentials,
                boolean requiresLeader) {
            super(
                    usage.channel(),
                    Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                    credentials,
                    requiresLeader);
            this.call = call;
            this.parser = parser;
            this.usage = usage;
        }

        ServerCall.Listener<byte[]> start(Routes routes, Route<Q> route) {
            if (route.streams()) {
                call.setOnReadyThreshold(SEND_BUFFER_BYTES);
            }
            run(() -> {
                admitted = routes.start(route, this);
                // requestOne() may deliver a request immediately, so defer it until gRPC has received the listener.
                loop().execute(() -> run(this::requestOne));
            });
            return new Listener(route.streams());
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
            sendHeaders();
            call.sendMessage(response);
        }

        @Override
        protected void beginChunks(Response<?> response, Runnable then) {
            if (response.size() > Integer.MAX_VALUE) {
                throw EtcdError.own(
                        Status.RESOURCE_EXHAUSTED,
                        "the request was executed, but its response exceeds gRPC's limit of 2 GiB: use smaller ranges");
            }
            sendHeaders();
            // The chunks must follow the frames that gRPC has queued. gRPC submits the task that writes those frames
            // before the current task ends, so deferring twice runs after that task.
            loop().execute(() -> loop().execute(() -> run(then)));
        }

        @Override
        protected Response.Encoder encoder(ByteBuf chunk) {
            CodedOutputStream out = CodedOutputStream.newInstance(new ByteBufOutputStream(chunk));
            return (part, parent) -> {
                int needed = PREFIX_BYTES + part.head().getSerializedSize();
                if (needed > CHUNK_BYTES) {
                    // Allocate the exact size. Otherwise the buffer would keep doubling until the part fits.
                    chunk.capacity(chunk.writerIndex() + needed);
                }
                if (parent.isPresent()) {
                    out.writeTag(parent.get().field().getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
                    out.writeUInt64NoTag(part.size());
                } else {
                    // Write gRPC's message prefix: the flag for "not compressed", and the length.
                    chunk.writeByte(0).writeInt((int) part.size());
                }
                part.head().writeTo(out);
                out.flush();
            };
        }

        @Override
        protected ChannelFuture writeChunk(ByteBuf chunk) {
            return usage.write(chunk);
        }

        private void sendHeaders() {
            if (!hasHeaders) {
                hasHeaders = true;
                call.sendHeaders(new Metadata());
            }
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
        protected boolean isWritable() {
            return call.isReady();
        }

        private final class Listener extends ServerCall.Listener<byte[]> {

            private final boolean streams;

            Listener(boolean streams) {
                this.streams = streams;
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
