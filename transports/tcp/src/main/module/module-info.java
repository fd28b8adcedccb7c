module org.consort.tcp {
    requires java.naming;
    requires org.consort.api;
    requires org.consort.links;
    requires org.slf4j;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires static org.jspecify;

    provides org.consort.spi.transport.TransportFactory with
            org.consort.tcp.TcpTransportFactory;
}
