package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.LeaseGrantRequest;
import org.consort.etcd.proto.LeaseRequest;
import org.consort.etcd.proto.LeaseResponse;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RevisionRequest;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.function.Executable;

/**
 * A gRPC client that calls methods by their etcd names. It reads the responses of a stream only when a test asks for
 * them.
 */
final class TestClient implements AutoCloseable {

    private static final long WAIT_SECONDS = 60;

    private final ManagedChannel channel;
    private final Metadata headers = new Metadata();

    TestClient(ManagedChannel channel) {
        this.channel = channel;
    }

    TestClient(EtcdServer server) {
        this(NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .flowControlWindow(65_535)
                .maxInboundMessageSize(64 << 20)
                .build());
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    static RangeRequest.Builder rangeOf(String key, String end) {
        return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    static void assertFails(EtcdError error, Executable request) {
        Status status = assertThrows(StatusRuntimeException.class, request).getStatus();
        assertEquals(error.status().toString(), status.withCause(null).toString());
    }

    /**
     * Asserts that a call ends because the server has closed the connection. gRPC's client reports UNKNOWN instead of
     * UNAVAILABLE if it detects the disconnection by writing to the closed channel. A status from the server never has
     * a cause.
     */
    static void assertDisconnected(Executable request) {
        Status status = assertThrows(StatusRuntimeException.class, request).getStatus();
        assertTrue(
                status.getCode() == Status.Code.UNAVAILABLE || status.getCause() instanceof ClosedChannelException,
                status::toString);
    }

    TestClient with(String header, String value) {
        Metadata.Key<String> key = Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER);
        headers.discardAll(key);
        headers.put(key, value);
        return this;
    }

    /** Puts a key, and returns the revision of the write. */
    long put(String key, String value) {
        return put(putOf(key, value)).getHeader().getRevision();
    }

    PutResponse put(PutRequest.Builder request) {
        return call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
    }

    RangeResponse range(RangeRequest.Builder request) {
        return call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance());
    }

    List<String> keys(RangeRequest.Builder request) {
        return range(request).getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .toList();
    }

    TxnResponse txn(TxnRequest.Builder request) {
        return call("etcdserverpb.KV/Txn", request, TxnResponse.getDefaultInstance());
    }

    long grant(long seconds) {
        return call(
                        "etcdserverpb.Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(seconds),
                        LeaseResponse.getDefaultInstance())
                .getID();
    }

    void revoke(long lease) {
        call("etcdserverpb.Lease/LeaseRevoke", LeaseRequest.newBuilder().setID(lease));
    }

    void compact(long revision) {
        call("etcdserverpb.KV/Compact", RevisionRequest.newBuilder().setRevision(revision));
    }

    Exchange<WatchResponse> watchStream() {
        return open("etcdserverpb.Watch/Watch", WatchResponse.getDefaultInstance());
    }

    void call(String method, Message.Builder request) {
        call(method, request, EmptyResponse.getDefaultInstance());
    }

    <R extends Message> R call(String method, Message.Builder request, R prototype) {
        return open(method, prototype).send(request).halfClose().next();
    }

    <R extends Message> Exchange<R> open(String method, R prototype) {
        return open(method, prototype, CallOptions.DEFAULT);
    }

    <R extends Message> Exchange<R> open(String method, R prototype, CallOptions options) {
        MethodDescriptor<Message, R> descriptor = MethodDescriptor.newBuilder(
                        ProtoLiteUtils.<Message>marshaller(EmptyRequest.getDefaultInstance()),
                        ProtoLiteUtils.marshaller(prototype))
                .setFullMethodName(method)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        Exchange<R> exchange = new Exchange<>(channel.newCall(descriptor, options));
        Metadata copy = new Metadata();
        copy.merge(headers);
        exchange.call.start(exchange, copy);
        return exchange;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** One gRPC call, through which a test sends requests and reads responses. */
    static final class Exchange<R> extends ClientCall.Listener<R> {

        private final ClientCall<Message, R> call;
        private final BlockingQueue<Supplier<R>> responses = new LinkedBlockingQueue<>();

        Exchange(ClientCall<Message, R> call) {
            this.call = call;
        }

        Exchange<R> send(Message.Builder request) {
            call.sendMessage(request.build());
            return this;
        }

        Exchange<R> halfClose() {
            call.halfClose();
            return this;
        }

        void cancel() {
            call.cancel("the test has given up", null);
        }

        /**
         * Waits for the next response and returns it. If the call has ended, throws the call's status as an exception.
         */
        R next() {
            call.request(1);
            try {
                return Objects.requireNonNull(responses.poll(WAIT_SECONDS, TimeUnit.SECONDS), "no response")
                        .get();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void onMessage(R response) {
            responses.add(() -> response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            responses.add(() -> {
                throw status.asRuntimeException();
            });
        }
    }
}
