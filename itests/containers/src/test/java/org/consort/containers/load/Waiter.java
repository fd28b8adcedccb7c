package org.consort.containers.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.consort.Group;
import org.consort.GroupListener;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;

/**
 * A bundle that blocks until the node has left the group, both in every service event of the group and when the bundle
 * stops. From the first such event on, it also blocks Config Admin's thread.
 */
public final class Waiter implements BundleActivator, ServiceListener {

    private static final String PID = "test.waiter";

    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile CountDownLatch left = new CountDownLatch(0);

    @Override
    public void start(BundleContext context) throws InvalidSyntaxException {
        context.addServiceListener(this, "(objectClass=" + Group.class.getName() + ")");
        ConfigurationListener listener = event -> await(event.getPid().equals(PID) ? stopped : new CountDownLatch(0));
        context.registerService(ConfigurationListener.class, listener, null);
    }

    @Override
    public void serviceChanged(ServiceEvent event) {
        if (event.getType() == ServiceEvent.REGISTERED) {
            CountDownLatch next = new CountDownLatch(1);
            BundleContext context = FrameworkUtil.getBundle(Waiter.class).getBundleContext();
            ((Group) context.getService(event.getServiceReference())).listen(new GroupListener() {
                @Override
                public void onState(Group.State state, String why) {
                    if (state == Group.State.LEFT) {
                        next.countDown();
                    }
                }
            });
            left = next;
            configureItself(context);
        }
        await(left);
    }

    private static void configureItself(BundleContext context) {
        try {
            context.getService(context.getServiceReference(ConfigurationAdmin.class))
                    .getConfiguration(PID)
                    .update(FrameworkUtil.asDictionary(Map.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop(BundleContext context) {
        await(left);
        stopped.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
