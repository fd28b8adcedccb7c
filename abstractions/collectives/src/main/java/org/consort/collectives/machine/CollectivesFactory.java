package org.consort.collectives.machine;

import java.util.List;
import org.consort.Group;
import org.consort.collectives.Collectives;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Creates the model for collective operations. The host finds the factory as an OSGi service or on the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + CollectivesFactory.NAME)
public final class CollectivesFactory implements ModelFactory {

    static final String NAME = "collectives";

    /** Called by the service runtime or the service loader. */
    public CollectivesFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public WireVersion wire() {
        return new WireVersion(1, Contribution.MEDIUM_LEVEL);
    }

    @Override
    public Class<?> type() {
        return Collectives.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        settings.allow(List.of());
        return new CollectivesModel(group);
    }
}
