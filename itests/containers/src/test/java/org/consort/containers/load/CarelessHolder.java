package org.consort.containers.load;

import org.consort.Group;
import org.consort.Node;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.memory.Memory;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * A bundle that acquires exclusive resources (message receivers and a lock) through each kind of service, and never
 * releases them.
 */
public final class CarelessHolder implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        service(context, Group.class).registerReceiver(message -> {});
        service(context, Node.class)
                .group("main")
                .orElseThrow()
                .subject("other")
                .registerReceiver(message -> {});
        service(context, Database.class)
                .lock(LockRequest.exclusive("stock", Key.of("lamps")))
                .join();
        // Also get a service whose package the host bundle does not import.
        service(context, Memory.class);
        System.out.println("the holder has started");
    }

    private static <T> T service(BundleContext context, Class<T> type) {
        return context.getService(context.getServiceReference(type));
    }

    @Override
    public void stop(BundleContext context) {}
}
