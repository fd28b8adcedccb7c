module org.consort.control {
    requires org.consort.api;
    requires org.consort.models;
    requires static org.jspecify;

    provides org.consort.spi.model.ModelFactory with
            org.consort.control.machine.ControlFactory;
}
