package org.consort.services.osgi;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceObjects;

/** Gets fresh objects from an OSGi service with the prototype scope. Each replaces the previous one. Thread-safe. */
final class Prototypes {

    private final ServiceObjects<Object> service;
    private final AtomicReference<@Nullable Object> last = new AtomicReference<>();

    Prototypes(ServiceObjects<Object> service) {
        this.service = service;
    }

    /** Releases the previous object, and returns a new one. */
    Object next() {
        release();
        Object made = service.getService();
        if (made == null) {
            throw new IllegalStateException("the OSGi service has not provided another object");
        }
        last.set(made);
        return made;
    }

    void release() {
        Object previous = last.getAndSet(null);
        if (previous != null) {
            service.ungetService(previous);
        }
    }
}
