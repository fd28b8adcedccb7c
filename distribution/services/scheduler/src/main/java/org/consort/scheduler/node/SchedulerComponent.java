package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consort.Group;
import org.consort.internal.osgi.ComponentStatus;
import org.consort.internal.osgi.ConfigurationVersion;
import org.consort.scheduler.Scheduler;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of a group at this node. There is one for each configuration of the factory PID {@code org.consort.scheduler}, and none without.
 * While the {@link Group} is a service, the scheduler is open, and registered as a service with the property {@code consort.group}.
 */
@Component(
        service = ComponentStatus.class,
        immediate = true,
        configurationPid = SchedulerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = SchedulerConfiguration.class, factory = true)
public final class SchedulerComponent
        implements ComponentStatus, ServiceTrackerCustomizer<Group, SchedulerComponent.Open> {

    /** The factory PID. */
    public static final String PID = "org.consort.scheduler";

    private static final Logger LOG = LoggerFactory.getLogger(SchedulerComponent.class);
    private static final String GROUP = "consort.group";

    private final BundleContext context;
    private volatile Capacity capacity = new Capacity(0, false, 1, 0);
    private volatile String group = "";
    private volatile Optional<Report> invalid = Optional.empty();
    private volatile Optional<Report> refusal = Optional.empty();
    private volatile Optional<ServiceTracker<Group, Open>> groups = Optional.empty();

    /** An open scheduler and its service registration. */
    record Open(GroupScheduler scheduler, ServiceRegistration<Scheduler> service) {}

    /** Starts to wait for the group. */
    @Activate
    public SchedulerComponent(BundleContext context, Map<String, Object> configuration) {
        this.context = context;
        modified(configuration);
    }

    /**
     * Applies a changed configuration. Running jobs continue, unless it is for another group now. An invalid
     * configuration changes nothing, and {@code status} reports it.
     */
    @Modified
    public void modified(Map<String, Object> configuration) {
        Settings settings =
                new Settings(PID, ConfigurationVersion.of(configuration).settings());
        invalid = Optional.empty();
        String named = settings.text("group", "");
        try {
            settings.allow(List.of("group", "slots", "unprotected", "history", "disk.reserve.bytes"));
            capacity = Capacity.of(settings);
            if (named.equals(group) && groups.filter(open -> open.size() > 0).isPresent()) {
                groups.ifPresent(open -> open.getTracked()
                        .values()
                        .forEach(one -> one.scheduler().resize(capacity)));
            } else {
                close();
                open(named);
            }
        } catch (IllegalArgumentException | InvalidSyntaxException e) {
            invalid = refuse(named, e);
        }
    }

    private void open(String named) throws InvalidSyntaxException {
        if (!named.matches("[A-Za-z0-9._-]+")) {
            throw new IllegalArgumentException("'group' must name the group whose jobs run on this node");
        }
        String filter = "(&(objectClass=" + Group.class.getName() + ")(" + GROUP + "=" + named + "))";
        ServiceTracker<Group, Open> tracker = new ServiceTracker<>(context, context.createFilter(filter), this);
        group = named;
        groups = Optional.of(tracker);
        tracker.open();
    }

    private static Optional<Report> refuse(String group, Exception why) {
        LOG.error("scheduler={} can't be opened: {}", group, why.getMessage());
        return describe(Severity.ERROR, group, "can't be opened: " + why.getMessage());
    }

    @Override
    public Optional<Report> report() {
        Optional<Open> open = groups.map(ServiceTracker::getService);
        return invalid.or(() -> refusal)
                .or(() -> open.isEmpty()
                        ? describe(Severity.WAITING, group, "waits for the group")
                        : open.get().scheduler().refusal().flatMap(why -> describe(Severity.ERROR, group, why)));
    }

    private static Optional<Report> describe(Severity severity, String group, String text) {
        return Optional.of(new Report(severity, "scheduler of group '" + group + "': " + text));
    }

    @Override
    public @Nullable Open addingService(ServiceReference<Group> reference) {
        refusal = Optional.empty();
        try {
            if (!context.getServiceReferences(Scheduler.class, "(" + GROUP + "=" + group + ")")
                    .isEmpty()) {
                throw new IllegalArgumentException("another file already configures this scheduler: remove this file");
            }
            String home = Objects.toString(context.getProperty("consort.home"), System.getProperty("user.dir"));
            Path data = Path.of(Objects.toString(context.getProperty("consort.data"), home + "/data"));
            GroupScheduler scheduler =
                    new GroupScheduler(context.getService(reference), home, data.toAbsolutePath(), capacity);
            return new Open(
                    scheduler,
                    context.registerService(Scheduler.class, scheduler.api(), new Hashtable<>(Map.of(GROUP, group))));
        } catch (IOException | IllegalArgumentException | InvalidSyntaxException e) {
            refusal = refuse(group, e);
            return null;
        }
    }

    @Override
    public void modifiedService(ServiceReference<Group> reference, Open open) {
        // The name of the group is the same; otherwise it would be a different service here.
    }

    @Override
    public void removedService(ServiceReference<Group> reference, Open open) {
        open.service().unregister();
        try {
            open.scheduler().close();
        } catch (IOException e) {
            LOG.warn("group={} cannot stop the process that cleans up orphaned jobs", group, e);
        }
        context.ungetService(reference);
    }

    /** Ends the jobs that run here. */
    @Deactivate
    public void close() {
        groups.ifPresent(ServiceTracker::close);
        groups = Optional.empty();
        refusal = Optional.empty();
        group = "";
    }
}
