package org.consort.objects;

import java.util.function.Function;
import java.util.function.Supplier;

/** What follows from the row that an asynchronous write has read. */
sealed interface WriteResult<T> {

    /** @param value runs on the thread that completes the future, and may run application code */
    record Known<T>(Supplier<T> value) implements WriteResult<T> {}

    /**
     * The write has had no effect, because what it must write depends on the stored value.
     *
     * @param write makes the write with blocking calls, and returns its {@linkplain Known#value value}
     */
    record Undecided<T>(Function<Turns, Supplier<T>> write) implements WriteResult<T> {}
}
