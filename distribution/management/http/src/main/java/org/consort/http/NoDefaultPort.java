package org.consort.http;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * Keeps Felix HTTP from opening port 8080 on all addresses, where it would serve our pages without the access filter.
 * Felix HTTP reads this property when it starts, so Karaf's feature starts this bundle first. A feature can't set a
 * property of the framework, but the framework falls back on the system properties.
 */
public final class NoDefaultPort implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        System.setProperty("org.apache.felix.http.require.config", "true");
    }

    @Override
    public void stop(BundleContext context) {}
}
