package org.consort.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Shares what the configuration {@code org.consort.config} names. It also runs without the group, so that a node that
 * can't join keeps the last versions that it had.
 */
@Component(
        service = {ProblemSource.class, SharingComponent.class},
        immediate = true,
        property = ProblemSource.SINGLE_CONFIGURATION,
        configurationPid = Selection.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SharingComponent implements ProblemSource {

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final ManagedConfiguration configuration;

    /** The non-blocking view of each group's service. */
    private final Map<Group, Group> groups = new ConcurrentHashMap<>();

    private Map<String, String> settings = Map.of();
    private volatile Optional<Sharing> sharing = Optional.empty();

    /** Starts to share. */
    @Activate
    public SharingComponent(
            BundleContext context, @Reference ConfigurationAdmin admin, Map<String, Object> properties) {
        this.context = context;
        this.admin = admin;
        configuration = new ManagedConfiguration(
                context,
                properties,
                this::apply,
                ManagedConfiguration.logTo(PlainTextLogger.of(SharingComponent.class)));
        configuration.apply();
    }

    /** Applies a changed configuration. An invalid one changes nothing, and the status reports it. */
    @Modified
    public void modified(Map<String, Object> properties) {
        configuration.update(properties);
    }

    private Optional<String> apply(Map<String, String> next) {
        Selection selection = new Selection(next);
        if (sharing.isEmpty() || !next.equals(settings)) {
            stop();
            Sharing started = new Sharing(
                    context,
                    admin,
                    selection,
                    () -> groups.values().stream()
                            .filter(group -> group.name().equals(selection.group))
                            .findFirst());
            try {
                started.open();
            } catch (IOException e) {
                started.configurations.close();
                throw new UncheckedIOException(e);
            }
            settings = next;
            sharing = Optional.of(started);
        }
        return Optional.empty();
    }

    /** Adds a group that this node has joined. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.put(group, group.nonBlocking());
        sharing.ifPresent(Sharing::wake);
    }

    /** Removes a group that this node leaves. */
    public void removeGroup(Group group) {
        groups.remove(group);
        sharing.ifPresent(Sharing::wake);
    }

    Optional<Sharing> sharing() {
        return sharing;
    }

    @Override
    public List<Problem> problems() {
        return sharing.map(Sharing::problems).orElse(List.of());
    }

    /** Stops sharing. The configurations keep their values. */
    @Deactivate
    public void close() {
        configuration.close();
        stop();
    }

    private void stop() {
        sharing.ifPresent(Sharing::close);
        sharing = Optional.empty();
    }
}
