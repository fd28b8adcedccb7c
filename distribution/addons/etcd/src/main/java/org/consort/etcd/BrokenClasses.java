package org.consort.etcd;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a class of the front end can't be used. The JVM never initializes a class again that has run out of
 * memory at its first use, so the failure lasts as long as the class loader, and so does this record. Thread-safe.
 */
final class BrokenClasses {

    private static final int MAX_CAUSES = 8;

    private static volatile @Nullable NoClassDefFoundError first;

    private BrokenClasses() {}

    /** Records a failure if a class that can't be used has caused it. */
    static void check(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null && first == null; i++, cause = cause.getCause()) {
            if (cause instanceof NoClassDefFoundError error) {
                first = error;
            }
        }
    }

    static Optional<NoClassDefFoundError> first() {
        return Optional.ofNullable(first);
    }
}
