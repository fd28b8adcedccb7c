package org.consort.memory.machine;

import java.util.List;
import org.consort.Group;
import org.consort.memory.Memory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Provides the distributed shared memory to the host, as an OSGi service or from the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + MemoryFactory.NAME)
public final class MemoryFactory implements ModelFactory {

    /** The model's name. */
    static final String NAME = "memory";

    private static final String LIMIT = "limit.bytes";

    /** Called by the service runtime or the service loader. */
    public MemoryFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Memory.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        Settings known = settings.allow(List.of(LIMIT));
        return new MemoryModel(group, known.number(LIMIT, MemoryApi.FROM_BUDGET, 0, Limits.ALL_BYTES));
    }
}
