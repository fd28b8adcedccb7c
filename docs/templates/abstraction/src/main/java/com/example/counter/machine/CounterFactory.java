package com.example.counter.machine;

import com.example.counter.Counter;
import java.util.List;
import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.service.component.annotations.Component;

/** Creates the model {@code counter}. */
@Component(service = ModelFactory.class, property = "consort.abstraction=" + CounterFactory.NAME)
public final class CounterFactory implements ModelFactory {

    /** The model's name in a group's setting {@code abstractions}. */
    public static final String NAME = "counter";

    /** Called by the container or the service loader. */
    public CounterFactory() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<?> type() {
        return Counter.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        settings.allow(List.of());
        return new CounterModel(group);
    }
}
