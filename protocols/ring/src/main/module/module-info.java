module org.consort.ring {
    requires org.consort.api;
    requires static org.jspecify;

    provides org.consort.spi.protocol.ProtocolFactory with
            org.consort.ring.RingFactory;
}
