module org.consort.views {
    requires transitive org.consort.api;
    requires static org.jspecify;

    exports org.consort.views;
}
