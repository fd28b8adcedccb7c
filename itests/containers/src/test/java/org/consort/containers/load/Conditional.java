package org.consort.containers.load;

import java.util.function.Consumer;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A component that notifies the test when it starts and stops. */
public final class Conditional implements BundleActivator {

    public void activate(BundleContext context) {
        report(context, "start");
    }

    public void deactivate(BundleContext context) {
        report(context, "stop");
    }

    @SuppressWarnings("unchecked")
    private static void report(BundleContext context, String event) {
        context.getService(context.getServiceReference(Consumer.class)).accept(event);
    }

    @Override
    public void start(BundleContext context) {}

    @Override
    public void stop(BundleContext context) {}
}
