package org.consort.database.machine;

import java.util.List;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Provides the locked state database to the host, as an OSGi service or from the class path. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + DatabaseFactory.NAME)
public final class DatabaseFactory implements ModelFactory {

    private static final String WIRE = "1.0";

    /** The model's name. */
    static final String NAME = "database";

    private static final String ATTEMPTS = "transact.attempts";
    private static final int DEFAULT_ATTEMPTS = 64;
    private static final int MAX_ATTEMPTS = 1000;
    private static final String LIMIT = "limit.bytes";

    /** Called by the service runtime or the service loader. */
    public DatabaseFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public WireVersion wire() {
        return WireVersion.parse(WIRE);
    }

    @Override
    public Class<?> type() {
        return Database.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        Settings known = settings.allow(List.of(ATTEMPTS, LIMIT));
        return new DatabaseModel(
                group,
                (int) known.number(ATTEMPTS, DEFAULT_ATTEMPTS, 1, MAX_ATTEMPTS),
                new HeapLimit(known.number(LIMIT, HeapLimit.FROM_BUDGET, 0, Long.MAX_VALUE)));
    }
}
