package org.consort.containers.load.plugin;

import java.io.IOException;
import org.consort.containers.load.ServiceLoad;
import org.osgi.framework.BundleContext;

/** Provides the replicated services that {@link ServiceLoad} calls from another bundle. */
public final class RegistersPlugin extends Plugin {

    @Override
    public void start(BundleContext context) throws IOException, InterruptedException {
        super.start(context);
        ServiceLoad.provide(context);
    }
}
