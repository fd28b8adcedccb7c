module org.consort.objects {
    requires transitive org.consort.api;
    requires org.consort.models;
    requires org.slf4j;
    requires static org.jspecify;

    exports org.consort.objects;
}
