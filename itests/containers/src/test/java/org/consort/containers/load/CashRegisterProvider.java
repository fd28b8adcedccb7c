package org.consort.containers.load;

import java.util.Map;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** An application bundle that provides a replica of the service {@code notes}. */
public final class CashRegisterProvider implements BundleActivator {

    @Override
    public void start(BundleContext bundles) {
        Map<String, String> properties = Map.of(
                "service.exported.interfaces", "*",
                "service.exported.configs", "consort.active",
                "consort.group", "test",
                "consort.service", "notes");
        bundles.registerService(CashRegister.class, new CashRegisterObject(), FrameworkUtil.asDictionary(properties));
    }

    @Override
    public void stop(BundleContext bundles) {}
}
