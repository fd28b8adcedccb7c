module org.consort.api {
    requires static org.jspecify;
    requires static org.slf4j;

    exports org.consort;
    exports org.consort.collectives;
    exports org.consort.control;
    exports org.consort.database;
    exports org.consort.equilibrium;
    exports org.consort.memory;
    exports org.consort.service;
    exports org.consort.spi;
    exports org.consort.spi.access;
    exports org.consort.spi.memory;
    exports org.consort.spi.model;
    exports org.consort.spi.protocol;
    exports org.consort.spi.replication;
    exports org.consort.spi.service;
    exports org.consort.spi.transport;

    // Only for Consort's own modules. The Spring Boot starter is an automatic module.
    exports org.consort.internal to
            consort.spring.boot.starter,
            org.consort.aeron,
            org.consort.control,
            org.consort.database,
            org.consort.equilibrium,
            org.consort.etcd,
            org.consort.feature,
            org.consort.host,
            org.consort.junit,
            org.consort.links,
            org.consort.memory,
            org.consort.models,
            org.consort.objects,
            org.consort.quorum,
            org.consort.scheduler,
            org.consort.services,
            org.consort.tcp,
            org.consort.testkit;
    exports org.consort.internal.formats to
            org.consort.database,
            org.consort.host;
    exports org.consort.internal.osgi to
            org.consort.etcd,
            org.consort.links,
            org.consort.objects,
            org.consort.services;

    uses org.consort.spi.NodeFactory;
}
