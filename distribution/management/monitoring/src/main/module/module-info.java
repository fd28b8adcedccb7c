module org.consort.monitoring {
    requires transitive org.consort.api;
    requires static org.jspecify;

    exports org.consort.monitoring;
}
