package org.consort.simulation;

import org.consort.spi.model.ModelFactory;

/** Takes the place of a model that comes with Consort, and adds code of a test around it. */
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
}
