module org.consort.feature {
    requires transitive org.consort.api;
    requires static org.jspecify;

    exports org.consort.feature;
    exports org.consort.spi.feature;
}
