package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.scheduler.Scheduler;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;
import org.slf4j.Logger;

/**
 * The scheduler of a group at this node. There is one instance for each configuration of the factory PID
 * {@code org.consort.scheduler}, and none without a configuration. While the {@link Group} is registered as an OSGi
 * service, the scheduler is open and is itself registered as a service with the property {@code consort.group}.
 */
@Component(
        service = ProblemSource.class,
        immediate = true,
        property = ProblemSource.FACTORY_CONFIGURATION,
        configurationPid = SchedulerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = SchedulerConfiguration.class, factory = true)
public final class SchedulerComponent
        implements ProblemSource, ServiceTrackerCustomizer<Group, SchedulerComponent.Open> {

    /** The factory PID. */
    public static final String PID = "org.consort.scheduler";

    private static final Logger LOG = PlainTextLogger.of(SchedulerComponent.class);
    private static final String GROUP = "consort.group";

    /**
     * Matches the names of the settings, in any of Consort's configurations, whose value is the path of a file with a
     * secret.
     */
    private static final Pattern SECRET_FILE =
            Pattern.compile("security\\.(secrets|keystore|password)|tls\\.(keystore|password|key)|credentials");

    private final BundleContext context;
    private final ConfigurationAdmin configurations;
    private final ManagedConfiguration configuration;
    private volatile Capacity capacity = new Capacity(0, false, 1, 0);
    private volatile String group = "";
    private volatile Optional<Problem> refusal = Optional.empty();
    private volatile Optional<ServiceTracker<Group, Open>> groups = Optional.empty();

    /** An open scheduler and its services. */
    record Open(GroupScheduler scheduler, List<ServiceRegistration<?>> services) {}

    /** Applies the configuration, and starts to wait for the group's service to be registered. */
    @Activate
    public SchedulerComponent(
            BundleContext context, @Reference ConfigurationAdmin configurations, Map<String, Object> properties) {
        this.context = context;
        this.configurations = configurations;
        this.configuration =
                new ManagedConfiguration(context, properties, this::apply, ManagedConfiguration.logTo(LOG));
        configuration.apply();
    }

    /**
     * Applies a changed configuration. Running jobs continue, unless the configuration now names another group. An
     * invalid configuration changes nothing, and the {@code status} command reports it.
     */
    @Modified
    public void modified(Map<String, Object> properties) {
        configuration.update(properties);
    }

    private Optional<String> apply(Map<String, String> given) {
        Settings settings = new Settings(PID, given).allow(Capacity.KEYS);
        Capacity next = Capacity.of(settings);
        String named = settings.text("group", "");
        if (!named.matches("[A-Za-z0-9._-]+")) {
            throw new IllegalArgumentException("'group' must name the group whose jobs run on this node");
        }
        Optional<Open> running = groups.map(ServiceTracker::getService).filter(any -> named.equals(group));
        if (running.isPresent()) {
            capacity = next;
            running.get().scheduler().resize(next);
        } else {
            refuseIfConfigured(named);
            stop();
            capacity = next;
            open(named);
        }
        return Optional.empty();
    }

    private void refuseIfConfigured(String named) {
        try {
            if (!context.getServiceReferences(Scheduler.class, "(" + GROUP + "=" + named + ")")
                    .isEmpty()) {
                throw new IllegalArgumentException("another file already configures this scheduler: remove this file");
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
    }

    private void open(String named) {
        String filter = "(&(objectClass=" + Group.class.getName() + ")(" + GROUP + "=" + named + "))";
        try {
            ServiceTracker<Group, Open> tracker = new ServiceTracker<>(context, context.createFilter(filter), this);
            group = named;
            groups = Optional.of(tracker);
            tracker.open();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
    }

    private static Optional<Problem> refuse(String group, Exception why) {
        LOG.error("scheduler={} can't be opened: {}", group, why.getMessage());
        return describe(ProblemCode.COMPONENT_FAILED, group, "can't be opened: " + why.getMessage());
    }

    @Override
    public List<Problem> problems() {
        Optional<Open> open = groups.map(ServiceTracker::getService);
        if (groups.isEmpty()) {
            // The configuration reports why it is not in effect.
            return List.of();
        }
        return refusal
                .or(() -> open.isEmpty()
                        ? describe(ProblemCode.COMPONENT_WAITING, group, "waits for the group")
                        : open.get()
                                .scheduler()
                                .refusal()
                                .flatMap(why -> describe(ProblemCode.COMPONENT_FAILED, group, why)))
                .or(() -> open.flatMap(each -> each.scheduler().limitation())
                        .flatMap(why -> describe(ProblemCode.COMPONENT_LIMITED, group, why)))
                .stream()
                .toList();
    }

    private static Optional<Problem> describe(ProblemCode code, String group, String text) {
        String subject = "scheduler of group '" + group + "'";
        return Optional.of(code.of(subject, subject + ": " + text));
    }

    @Override
    public @Nullable Open addingService(ServiceReference<Group> reference) {
        refusal = Optional.empty();
        try {
            refuseIfConfigured(group);
            String home = Objects.toString(context.getProperty("consort.home"), System.getProperty("user.dir"));
            Path data = Path.of(Objects.toString(context.getProperty("consort.data"), home + "/data"));
            GroupScheduler scheduler = new GroupScheduler(
                    context.getService(reference), data.toAbsolutePath(), () -> secrets(Path.of(home)), capacity);
            Function<Duration, Optional<String>> handOver = scheduler::handOver;
            Supplier<Map<String, Double>> ages = scheduler::checkpointAges;
            Supplier<List<String>> unrepeatable = scheduler::checkStop;
            return new Open(
                    scheduler,
                    List.of(
                            register(Scheduler.class, scheduler.api(), Map.of()),
                            register(Function.class, handOver, Map.of("consort.handover", "true")),
                            register(Supplier.class, unrepeatable, Map.of("consort.jobs", "unrepeatable")),
                            register(Supplier.class, ages, Map.of("consort.gauge", "job.checkpoint.age"))));
        } catch (IOException | IllegalArgumentException e) {
            refusal = refuse(group, e);
            return null;
        }
    }

    private ServiceRegistration<?> register(Class<?> type, Object service, Map<String, String> more) {
        Hashtable<String, String> properties = new Hashtable<>(more);
        properties.put(GROUP, group);
        return context.registerService(type.getName(), service, properties);
    }

    /**
     * Returns the paths that must be hidden from jobs: the container's home, its subfolders in case they are links, the
     * secrets from which the home was created, and the secret files that its configurations name.
     */
    private Set<Path> secrets(Path home) {
        Set<Path> paths = new HashSet<>(Set.of(home));
        Stream.of("etc", "secrets", "run", "cache", "log", "deploy").forEach(part -> paths.add(home.resolve(part)));
        Map<String, String> variables = System.getenv();
        String config = variables.getOrDefault("XDG_CONFIG_HOME", variables.getOrDefault("HOME", "") + "/.config");
        paths.add(Path.of(config, "consort"));
        paths.add(Path.of(variables.getOrDefault("CONSORT_SECRETS", "/run/secrets/consort")));
        // Hide the JVM's performance data and attach socket, through which a process of the same user could crash this
        // JVM or run code in it. The launcher has the JVM open the socket at startup.
        paths.add(Path.of("/tmp/hsperfdata_" + System.getProperty("user.name")));
        paths.add(Path.of("/tmp/.java_pid" + ProcessHandle.current().pid()));
        try {
            Configuration[] all = configurations.listConfigurations("(service.pid=org.consort.*)");
            for (Configuration each : all == null ? new Configuration[0] : all) {
                Dictionary<String, Object> values = each.getProperties();
                Collections.list(values.keys()).stream()
                        .filter(key -> SECRET_FILE.matcher(key).matches())
                        .forEach(key -> paths.add(
                                home.resolve(String.valueOf(values.get(key)).strip())));
            }
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("the node's secrets can't be listed: " + e.getMessage(), e);
        }
        return paths;
    }

    @Override
    public void modifiedService(ServiceReference<Group> reference, Open open) {
        // Nothing to do. The group's name is unchanged, because the service would otherwise no longer match the
        // tracker's filter.
    }

    @Override
    public void removedService(ServiceReference<Group> reference, Open open) {
        open.services().forEach(ServiceRegistration::unregister);
        open.scheduler().close();
        context.ungetService(reference);
    }

    /** Closes the scheduler, which ends the jobs that run at this node. */
    @Deactivate
    public void close() {
        configuration.close();
        stop();
    }

    private void stop() {
        groups.ifPresent(ServiceTracker::close);
        groups = Optional.empty();
        refusal = Optional.empty();
        group = "";
    }
}
