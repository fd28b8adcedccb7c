package org.consort.internal;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notes about an application's object that last as long as the object. They are static and in this bundle, because the
 * object outlives nodes, groups and all other bundles of Consort. Thread-safe.
 */
public final class ObjectNotes {

    private static final Map<Key, Map<String, Object>> NOTES = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private ObjectNotes() {}

    /** Returns the concurrent map of an object's notes. Values must be of JDK types, and not refer to the object. */
    public static Map<String, Object> of(Object object) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            NOTES.remove(gone);
        }
        return NOTES.computeIfAbsent(new Key(object), key -> new ConcurrentHashMap<>());
    }

    /** Compares by identity, because the object's own {@code hashCode} may change with its state. */
    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object object) {
            super(object, COLLECTED);
            this.hash = System.identityHashCode(object);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object object = get();
            return other == this || object != null && other instanceof Key key && key.refersTo(object);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
