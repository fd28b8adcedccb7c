module org.consort.api {
    requires static org.jspecify;

    exports org.consort;
    exports org.consort.collectives;
    exports org.consort.control;
    exports org.consort.database;
    exports org.consort.equilibrium;
    exports org.consort.feature;
    exports org.consort.internal;
    exports org.consort.internal.osgi;
    exports org.consort.memory;
    exports org.consort.scheduler;
    exports org.consort.service;
    exports org.consort.spi;
    exports org.consort.spi.feature;
    exports org.consort.spi.memory;
    exports org.consort.spi.model;
    exports org.consort.spi.protocol;
    exports org.consort.spi.replication;
    exports org.consort.spi.service;
    exports org.consort.spi.transport;

    uses org.consort.spi.NodeFactory;
}
