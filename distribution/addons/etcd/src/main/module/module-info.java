module org.consort.etcd {
    requires transitive org.consort.api;
    requires org.slf4j;
    requires java.logging;
    requires java.naming;
    requires com.google.gson;
    requires com.google.protobuf;
    requires com.google.protobuf.util;
    requires io.grpc;
    requires io.grpc.netty;
    requires io.grpc.protobuf.lite;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.codec.http2;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires static org.jspecify;

    // gRPC and Protobuf are automatic modules, which cannot declare their own dependencies, so those are required here.
    requires com.google.common;
    requires io.netty.resolver;
    requires io.netty.transport.unix.common;
    requires jdk.unsupported;
    requires static io.netty.transport.classes.epoll;

    exports org.consort.etcd;

    opens org.consort.etcd.proto to
            com.google.protobuf;
}
