package org.consort.features.machine;

import java.util.List;
import org.consort.Group;
import org.consort.feature.Features;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Provides feature deployment to the host, as an OSGi service or from the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + FeaturesFactory.NAME)
public final class FeaturesFactory implements ModelFactory {

    /** The model's name. */
    static final String NAME = "features";

    private static final String LIMIT = "limit.bytes";
    private static final String UNPROTECTED = "unprotected";

    /** Called by the service runtime or the service loader. */
    public FeaturesFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Features.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        Settings known = settings.allow(List.of(LIMIT, UNPROTECTED));
        return new FeaturesModel(new LocalRegistry(
                group,
                known.number(LIMIT, LocalRegistry.FROM_BUDGET, 0, Jars.MAX_BYTES),
                known.flag(UNPROTECTED, false)));
    }
}
