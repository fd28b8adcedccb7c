package org.consort.equilibrium.machine;

import java.util.List;
import org.consort.Group;
import org.consort.equilibrium.Equilibrium;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Creates the equilibrium model. The host finds the factory as an OSGi service or on the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + EquilibriumFactory.NAME)
public final class EquilibriumFactory implements ModelFactory {

    /** The model's name. */
    static final String NAME = "equilibrium";

    private static final String GAP = "gap.ms";
    private static final long DEFAULT_GAP = 10;
    private static final long MAX_GAP = 60_000;
    private static final long MILLI = 1_000_000L;

    /** Called by the service runtime or the service loader. */
    public EquilibriumFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Equilibrium.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        Settings known = settings.allow(List.of(GAP));
        return new EquilibriumModel(group, known.number(GAP, DEFAULT_GAP, 1, MAX_GAP) * MILLI);
    }
}
