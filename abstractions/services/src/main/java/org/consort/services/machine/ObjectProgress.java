package org.consort.services.machine;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Records what an object has executed and is executing. The next version of the bundle continues with the same fields,
 * so the fields use only JDK types. They outlive the object's registration, because a bundle update withdraws exported
 * OSGi services. They do not keep the object alive.
 */
record ObjectProgress(Map<String, Object> fields) {

    private static final String OBJECT = "object";

    /**
     * Returns the progress that is kept for this service, or a new progress if the kept one belongs to another object.
     */
    static ObjectProgress of(Map<String, Map<String, Object>> kept, String service, Object object) {
        Map<String, Object> last = kept.getOrDefault(service, Map.of());
        if (last.get(OBJECT) instanceof WeakReference<?> owner && owner.get() == object) {
            return new ObjectProgress(last);
        }
        return new ObjectProgress(new ConcurrentHashMap<>(Map.of(OBJECT, new WeakReference<>(object))));
    }

    /** Whether these fields belong to an object that no longer exists. */
    static boolean isStale(Map<String, Object> fields) {
        return fields.get(OBJECT) instanceof WeakReference<?> owner && owner.get() == null;
    }

    <T> T field(String name, T initial) {
        return computedField(name, () -> initial);
    }

    @SuppressWarnings("unchecked")
    <T> T computedField(String name, Supplier<T> initial) {
        return (T) fields.computeIfAbsent(name, key -> initial.get());
    }
}
