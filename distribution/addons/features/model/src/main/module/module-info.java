module org.consort.features {
    requires org.consort.api;
    requires org.consort.feature;
    requires org.consort.models;
    requires static org.jspecify;

    provides org.consort.spi.model.ModelFactory with
            org.consort.features.machine.FeaturesFactory;
}
