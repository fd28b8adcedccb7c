module org.consort.scheduler {
    requires transitive org.consort.api;
    requires static org.jspecify;

    exports org.consort.scheduler;
}
