package org.consort.benchmarks.features;

import java.util.List;

/** One of the two things that a row compares. Nothing is started until the row runs. */
record Side(String name, Setup<Meter> setup) {

    /** Prepares something for one trial, and registers its clean-up with that trial. */
    @FunctionalInterface
    interface Setup<T> {
        T prepare(Trial trial) throws Exception;
    }

    /** A side whose callers repeat an operation on a product in this JVM. */
    static Side of(String name, Setup<Operation> operation) {
        return new Side(
                name,
                trial -> new Callers(
                        operation.prepare(trial), trial, () -> ProcessorTime.of(List.of(ProcessHandle.current()))));
    }

    static Side consort(Setup<Operation> operation) {
        return of("Consort", operation);
    }

    /** Returns this side for a trial of a fixed size, for a baseline that does not depend on the row's size. */
    Side withSize(int size) {
        return new Side(name, trial -> setup.prepare(trial.withSize(size)));
    }
}
