package org.consort.benchmarks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A map stored in etcd, accessed through etcd's gRPC interface. */
public final class EtcdMap implements ReplicatedMap {

    private static final String KEYS = "bench/";
    // Field numbers of the put and range responses, and a row.
    private static final int KEY = 1;
    private static final int HEADER = 1;
    private static final int HEADER_REVISION = 3;
    private static final int ROWS = 2;
    private static final int ROW_REVISION = 3;
    private static final int ROW_VALUE = 5;

    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> PUT = method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RANGE = method("etcdserverpb.KV/Range");

    private final Channel channel;

    EtcdMap(Channel channel) {
        this.channel = channel;
    }

    /** Returns the descriptor of the unary gRPC method with this name. */
    public static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String name) {
        return MethodDescriptor.<UnknownFieldSet, UnknownFieldSet>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .setRequestMarshaller(new Fields())
                .setResponseMarshaller(new Fields())
                .build();
    }

    /** Returns a numeric field of a message, or 0 if the field is absent, as Protobuf specifies. */
    static long number(UnknownFieldSet message, int field) {
        List<Long> all = message.getField(field).getVarintList();
        return all.isEmpty() ? 0 : all.get(0);
    }

    /** Returns the message nested in this field, or an empty message if the field is absent. */
    static UnknownFieldSet message(UnknownFieldSet outer, int field) {
        List<ByteString> all = outer.getField(field).getLengthDelimitedList();
        return all.isEmpty() ? UnknownFieldSet.getDefaultInstance() : read(all.get(0));
    }

    private static UnknownFieldSet read(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Request put(int key, byte[] value) {
        UnknownFieldSet request = EtcdRequests.put(KEYS + key, value);
        CompletableFuture<Long> done = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(PUT, CallOptions.DEFAULT), request, new StreamObserver<>() {
            @Override
            public void onNext(UnknownFieldSet answer) {
                done.complete(number(message(answer, HEADER), HEADER_REVISION));
            }

            @Override
            public void onError(Throwable why) {
                done.completeExceptionally(why);
            }

            @Override
            public void onCompleted() {
                // Nothing to do: onNext has already completed the future.
            }
        });
        return done::get;
    }

    @Override
    public Request replace(int key, long version, byte[] value) {
        throw new UnsupportedOperationException("etcd is measured with put only");
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        UnknownFieldSet request = EtcdRequests.fromThisServer(EtcdRequests.prefix(KEYS));
        UnknownFieldSet answer = ClientCalls.blockingUnaryCall(channel, RANGE, CallOptions.DEFAULT, request);
        SortedMap<Integer, Row> rows = new TreeMap<>();
        for (ByteString each : answer.getField(ROWS).getLengthDelimitedList()) {
            UnknownFieldSet row = read(each);
            String key = row.getField(KEY).getLengthDelimitedList().get(0).toStringUtf8();
            byte[] value =
                    row.getField(ROW_VALUE).getLengthDelimitedList().get(0).toByteArray();
            rows.put(Integer.valueOf(key.substring(KEYS.length())), new Row(number(row, ROW_REVISION), value));
        }
        return rows;
    }

    private static final class Fields implements MethodDescriptor.Marshaller<UnknownFieldSet> {

        @Override
        public InputStream stream(UnknownFieldSet message) {
            return message.toByteString().newInput();
        }

        @Override
        public UnknownFieldSet parse(InputStream stream) {
            try {
                return UnknownFieldSet.parseFrom(stream);
            } catch (IOException e) {
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }
    }
}
