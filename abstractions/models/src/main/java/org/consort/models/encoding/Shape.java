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
     * Checks that all types contained in this type can be encoded.
     *
     * @param seen the records that have already been checked, to stop the recursion if a record contains itself
     */
    default void check(Set<Type> seen) {}
}
