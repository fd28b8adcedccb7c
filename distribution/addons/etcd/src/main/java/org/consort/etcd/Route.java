package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;

/**
 * A method of etcd's API.
 *
 * @param name the gRPC method name, such as {@code etcdserverpb.KV/Put}
 * @param paths the URL paths for JSON, without the prefix {@code /v3/}
 * @param prototype an empty request of the method's request type
 * @param streams whether the method returns a stream of responses
 * @param handlers creates the handler of a call
 */
record Route<Q extends Message>(
        String name, List<String> paths, Q prototype, boolean streams, Function<Call, Call.Handler<Q>> handlers) {}
