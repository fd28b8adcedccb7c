module org.consort.host {
    requires org.consort.api;
    requires org.slf4j;
    requires java.management;
    requires static java.naming;
    requires static jdk.management;
    requires static org.jspecify;

    // These exports are not an API. Only consort-junit and consort-testkit use them, usually from the class path.
    exports org.consort.host;
    exports org.consort.host.kernel.models;
    exports org.consort.host.kernel.modules;
    exports org.consort.host.base.runtime;
    exports org.consort.host.base.security;
    exports org.consort.host.durable.storage to
            org.consort.testkit;

    uses org.consort.spi.model.ModelFactory;
    uses org.consort.spi.protocol.ProtocolFactory;
    uses org.consort.spi.transport.TransportFactory;

    provides org.consort.spi.NodeFactory with
            org.consort.host.JvmNodeFactory;
}
