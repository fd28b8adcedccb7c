package org.consort.internal.osgi;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/**
 * Lets a bundle register a service whose interface it does not import. Frameworks hide such a service, unless its
 * factory is from another bundle than the one that registers it. See
 * {@link org.osgi.framework.ServiceReference#isAssignableTo} in OSGi Core 8.
 *
 * @param delegate the registering bundle's own factory
 */
public record ExtenderFactory(ServiceFactory<Object> delegate) implements ServiceFactory<Object> {

    @Override
    public @Nullable Object getService(Bundle bundle, ServiceRegistration<Object> registration) {
        return delegate.getService(bundle, registration);
    }

    @Override
    public void ungetService(Bundle bundle, ServiceRegistration<Object> registration, Object service) {
        delegate.ungetService(bundle, registration, service);
    }
}
