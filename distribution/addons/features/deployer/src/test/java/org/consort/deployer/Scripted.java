package org.consort.deployer;

import java.util.concurrent.Callable;
import java.util.function.Function;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * The code of the generated bundles: an activator, a component and a health check. Each bundle has its own copy of this
 * class, so it finds the test's script in the service registry.
 */
public final class Scripted implements BundleActivator, HealthCheck {

    @Override
    public void start(BundleContext context) throws Exception {
        run("start", context);
    }

    @Override
    public void stop(BundleContext context) throws Exception {
        run("stop", context);
    }

    /** Called by the component runtime. */
    public void activate(BundleContext context) throws Exception {
        run("activate", context);
    }

    @Override
    public Result execute() {
        return new Result(Result.Status.OK, "fine");
    }

    @SuppressWarnings("unchecked")
    private static void run(String event, BundleContext context) throws Exception {
        Function<String, Function<BundleContext, Callable<?>>> script =
                context.getService(context.getServiceReference(Function.class));
        Bundle bundle = context.getBundle();
        script.apply(event + " " + bundle.getSymbolicName() + " "
                        + bundle.getVersion().getMajor())
                .apply(context)
                .call();
    }
}
