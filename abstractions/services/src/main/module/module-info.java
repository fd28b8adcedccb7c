module org.consort.services {
    requires org.consort.api;
    requires org.consort.models;
    requires static org.slf4j;
    requires static org.jspecify;

    uses org.consort.spi.replication.ReplicationAlgorithm;

    provides org.consort.spi.model.ModelFactory with
            org.consort.services.machine.ServicesFactory;
    provides org.consort.spi.replication.ReplicationAlgorithm with
            org.consort.services.replication.ActiveAlgorithm,
            org.consort.services.replication.HotStandbyAlgorithm;
}
