package org.consort.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.internal.osgi.StaleWiring;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Examines the framework for bundles, components and configurations that do not run, and so can't report problems. */
@Component(service = ProblemSource.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class FrameworkProblems implements ProblemSource {

    private final BundleContext context;
    private final ServiceComponentRuntime runtime;
    private final ConfigurationAdmin admin;

    /** Called by Declarative Services. */
    @Activate
    public FrameworkProblems(
            BundleContext context, @Reference ServiceComponentRuntime runtime, @Reference ConfigurationAdmin admin) {
        this.context = context;
        this.runtime = runtime;
        this.admin = admin;
    }

    @Override
    public List<Problem> problems() {
        if (isStarting()) {
            return List.of(ProblemCode.STARTING.of("container", "the container is still starting"));
        }
        List<Problem> found = new ArrayList<>(new ForeignBundles(context).problems());
        Collection<ComponentDescriptionDTO> descriptions = runtime.getComponentDescriptionDTOs();
        List<ComponentConfigurationDTO> components = descriptions.stream()
                .flatMap(description -> runtime.getComponentConfigurationDTOs(description).stream())
                .toList();
        components.forEach(component -> ComponentProblems.of(component).ifPresent(found::add));
        List<Configuration> configurations = configurations();
        found.addAll(new ConfigurationProblems(context, configurations, descriptions, components).found());
        // Check the wiring here although the node reports it too, because stale wiring may hide the node's services
        // from this bundle.
        StaleWiring.find(context).ifPresent(text -> found.add(ProblemCode.REFRESH_NEEDED.of("container", text)));
        String logging = context.getProperty("consort.logging.mistake");
        if (logging != null) {
            found.add(
                    ProblemCode.CONFIGURATION_REJECTED.of(
                            "etc/logback.xml",
                            logging
                                    + ". The node uses its built-in logging: correct or delete the file, and restart the node"));
        }
        String home = context.getProperty("consort.home");
        if (home != null) {
            List<String> pids =
                    configurations.stream().map(Configuration::getPid).toList();
            found.addAll(ConfigurationFiles.problems(context, Path.of(home, "etc"), pids));
        }
        return found;
    }

    /**
     * Whether the container is still starting. Bundles are resolved one after another, so something that is missing now
     * may just not be installed yet.
     */
    private boolean isStarting() {
        String goal = context.getProperty(Constants.FRAMEWORK_BEGINNING_STARTLEVEL);
        FrameworkStartLevel level =
                context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkStartLevel.class);
        return goal != null && level.getStartLevel() < Integer.parseInt(goal);
    }

    private List<Configuration> configurations() {
        try {
            Configuration[] all = admin.listConfigurations("(service.pid=org.consort.*)");
            return all == null ? List.of() : List.of(all);
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("cannot list configurations: " + e.getMessage(), e);
        }
    }
}
