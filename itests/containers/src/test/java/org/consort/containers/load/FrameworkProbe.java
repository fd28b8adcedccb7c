package org.consort.containers.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.feature.Deployment;
import org.consort.feature.Features;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** A bundle with shell commands that show what a container runs. */
public final class FrameworkProbe implements BundleActivator {

    private BundleContext context;

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        String[] commands = {"inventory", "position"};
        bundles.registerService(
                FrameworkProbe.class,
                this,
                new Hashtable<>(Map.of("osgi.command.scope", "test", "osgi.command.function", commands)));
    }

    @Override
    public void stop(BundleContext bundles) {}

    /**
     * Returns one line for each bundle and each configuration. The data comes from the framework and Config Admin, not
     * from Consort.
     */
    public String inventory() throws IOException, InvalidSyntaxException {
        // A container starts its deferred bundles when it first needs them. Start them now, so that inventories can be
        // compared.
        for (ServiceReference<Runnable> deferred :
                context.getServiceReferences(Runnable.class, "(consort.start=late)")) {
            context.getService(deferred).run();
        }
        List<String> lines = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            String state = bundle.getState() == Bundle.ACTIVE ? "" : " in state " + bundle.getState();
            lines.add("bundle " + bundle.getSymbolicName() + " " + bundle.getVersion() + state);
        }
        for (Bundle bundle : context.getBundle(0).adapt(FrameworkWiring.class).getRemovalPendingBundles()) {
            lines.add("removal pending " + bundle.getSymbolicName() + " " + bundle.getVersion());
        }
        ConfigurationAdmin admin = context.getService(context.getServiceReference(ConfigurationAdmin.class));
        for (Configuration each : admin.listConfigurations(null)) {
            Map<String, Object> properties = new TreeMap<>(FrameworkUtil.asMap(each.getProperties()));
            properties.keySet().removeIf(key -> key.startsWith("service.") || key.startsWith("."));
            lines.add("configuration " + each.getPid() + " " + properties);
        }
        return String.join("\n", lines);
    }

    /**
     * Returns the view, the deployment in progress, and the last finished deployment, as lines of {@code KEY=VALUE}.
     */
    public String position() {
        ServiceReference<Group> reference = context.getServiceReference(Group.class);
        Group group = reference == null ? null : context.getService(reference);
        if (group == null || group.state() != Group.State.ACTIVE) {
            return "";
        }
        Features features = group.get(Features.class);
        List<Deployment> history = features.history();
        List<String> names =
                group.view().members().stream().map(each -> each.id().name()).toList();
        return String.join(
                "\n",
                "view=" + group.view().number(),
                "members=" + String.join(",", names),
                "revision=" + features.installed().revision(),
                "current=" + features.current().map(FrameworkProbe::describe).orElse(""),
                "last=" + (history.isEmpty() ? "" : describe(history.get(history.size() - 1))));
    }

    private static String describe(Deployment deployment) {
        return (deployment.phase() + " " + deployment.action() + " " + deployment.feature() + " " + deployment.reason())
                .replace('\n', ' ');
    }
}
