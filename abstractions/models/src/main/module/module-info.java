module org.consort.models {
    requires transitive org.consort.api;
    requires static org.jspecify;

    exports org.consort.models;
    exports org.consort.models.encoding;
}
