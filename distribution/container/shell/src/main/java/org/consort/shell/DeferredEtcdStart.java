package org.consort.shell;

import org.consort.internal.Daemons;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.LoggerFactory;

/**
 * Starts the deferred bundles if {@code org.consort.etcd} is configured. The etcd front end is one of them, so other
 * nodes start faster.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = DeferredEtcdStart.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DeferredEtcdStart {

    static final String PID = "org.consort.etcd";

    /** Starts them on a separate thread, because the framework may still be starting. */
    @Activate
    public DeferredEtcdStart(
            @Reference(
                            target = "(consort.start=late)",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Runnable lateBundles) {
        if (lateBundles == null) {
            // Only our launcher defers bundles.
            return;
        }
        Thread thread = Daemons.create(lateBundles, "consort-etcd-start");
        thread.setUncaughtExceptionHandler((failed, e) -> LoggerFactory.getLogger(DeferredEtcdStart.class)
                .error("the bundles of the etcd front end can't be started", e));
        thread.start();
    }
}
