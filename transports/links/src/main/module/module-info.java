module org.consort.links {
    requires transitive org.consort.api;
    requires org.slf4j;
    requires static org.jspecify;

    exports org.consort.links;
    exports org.consort.links.handshake;
    exports org.consort.links.nio;
    exports org.consort.links.transport;
}
