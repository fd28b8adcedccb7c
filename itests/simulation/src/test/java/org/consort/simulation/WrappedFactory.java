package org.consort.simulation;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/** Replaces one of Consort's built-in models with a wrapper, so that a test can add its own code around the model. */
abstract class WrappedFactory implements ModelFactory {

    final ModelFactory wrapped;

    WrappedFactory(ModelFactory wrapped) {
        this.wrapped = wrapped;
    }

    @Override
    public final String name() {
        return wrapped.name();
    }

    @Override
    public final Class<?> type() {
        return wrapped.type();
    }

    @Override
    public WireVersion wire() {
        return wrapped.wire();
    }

    @Override
    public int requiredLevel(ByteBuffer payload) {
        return wrapped.requiredLevel(payload);
    }

    /** Returns the same model with a different state machine. */
    static Model withMachine(Model model, Function<StateMachineContext, StateMachine> machine) {
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                return machine.apply(context);
            }

            @Override
            public void attach(ConcurrentMap<String, Object> shared) {
                model.attach(shared);
            }

            @Override
            public Map<String, Object> detach() {
                return model.detach();
            }
        };
    }
}
