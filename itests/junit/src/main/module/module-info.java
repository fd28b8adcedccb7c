module org.consort.junit {
    requires transitive org.consort.api;
    requires transitive org.junit.jupiter.api;
    requires org.consort.host;
    requires static org.jspecify;

    exports org.consort.junit;

    uses org.consort.spi.model.ModelFactory;
    uses org.consort.spi.protocol.ProtocolFactory;
}
