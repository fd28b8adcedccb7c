module org.consort.aeron {
    requires org.consort.api;
    requires org.consort.links;
    requires org.slf4j;
    requires io.aeron.client;
    requires io.aeron.driver;
    requires org.agrona;
    requires java.management;
    requires static org.jspecify;

    provides org.consort.spi.transport.TransportFactory with
            org.consort.aeron.AeronTransportFactory;
}
