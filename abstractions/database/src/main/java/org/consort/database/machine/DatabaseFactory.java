package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.internal.formats.FormatOneRules;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.osgi.service.component.annotations.Component;

/**
 * Provides the database model, the <em>locked state database</em> of Engelmann et al., to the host, as an OSGi service
 * or from the class path.
 */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + DatabaseFactory.NAME)
public final class DatabaseFactory implements ModelFactory, FormatOneRules {

    /** The model's name. */
    static final String NAME = "database";

    static final Duration DEFAULT_LOCK_DELAY = Duration.ofSeconds(15);

    private static final int TRANSACTION_ATTEMPTS = 64;
    private static final String LIMIT = "limit.bytes";
    private static final String LOCK_DELAY = "lock.delay.ms";
    private static final long MAX_LOCK_DELAY_MILLIS = 3_600_000;

    /** Called by the service runtime or the service loader. */
    public DatabaseFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Database.class;
    }

    @Override
    public WireVersion wire() {
        return new WireVersion(1, Levels.LATEST);
    }

    @Override
    public int requiredLevel(ByteBuffer payload) {
        return RequestCodec.requiredLevel(payload);
    }

    @Override
    public StateMachine checkingMachine(Model model, StateMachineContext context, Consumer<String> differences) {
        return new FormatOneCheck((DatabaseStateMachine) model.machine(context), differences);
    }

    @Override
    public Model create(Settings settings, Group group) {
        Settings known = settings.allow(List.of(LIMIT, LOCK_DELAY));
        return new DatabaseModel(
                group,
                TRANSACTION_ATTEMPTS,
                new HeapLimit(known.number(LIMIT, HeapLimit.FROM_BUDGET, 0, Long.MAX_VALUE)),
                Duration.ofMillis(known.number(LOCK_DELAY, DEFAULT_LOCK_DELAY.toMillis(), 0, MAX_LOCK_DELAY_MILLIS)));
    }
}
