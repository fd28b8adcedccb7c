package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;

/**
 * A method of the API.
 *
 * @param name for gRPC, such as {@code etcdserverpb.KV/Put}
 * @param paths for JSON, after {@code /v3/}
 * @param prototype the empty request
 * @param streams whether it has several responses
 * @param handlers creates the handler of a call
 */
record Route<Q extends Message>(
        String name, List<String> paths, Q prototype, boolean streams, Function<Call, Call.Handler<Q>> handlers) {}
