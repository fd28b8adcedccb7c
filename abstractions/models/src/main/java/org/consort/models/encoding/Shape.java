package org.consort.models.encoding;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How values of one type are encoded as bytes. Thread-safe. */
interface Shape {

    void write(@Nullable Object value, ValueWriter out) throws IOException;

    @Nullable
    Object read(ValueReader in);

    /**
     * Checks all types that this one contains.
     *
     * @param seen records that were checked already: a record may contain itself
     */
    default void check(Set<Type> seen) {}
}
