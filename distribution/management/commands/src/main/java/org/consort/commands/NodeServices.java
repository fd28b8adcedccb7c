package org.consort.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.internal.NameSuggestions;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ProblemSource;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;

/** The current groups of this node, and the other services that handlers use. Thread-safe. */
@Component(service = NodeServices.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class NodeServices {

    private static final Logger LOG = PlainTextLogger.of(NodeServices.class);

    private record Tracked(EventHistory history, Registration listener) {}

    private final Map<Group, Tracked> groups = new ConcurrentHashMap<>();

    /** Guards the next four fields. */
    private final Lock lock = new ReentrantLock();

    private final List<Extensions.Contribution> offered = new ArrayList<>();
    private final List<Runnable> listeners = new ArrayList<>();
    private List<Route> serverRoutes = List.of();
    private List<Health.Problem> loggedRefusals = List.of();

    /** Built lazily, because building it earlier would delay the start of the groups. */
    private volatile @Nullable Extensions extensions;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable ConfigurationAdmin configurations;

    private final List<ProblemSource> sources = new CopyOnWriteArrayList<>();
    private final NodeHealth health = new NodeHealth(this, sources, this::configuredGroups);

    /** Adds the problems of a component to the node's {@link #health}. */
    @Provisional
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addProblemSource(ProblemSource source) {
        sources.add(source);
    }

    /** Stops asking a component for its problems. */
    @Provisional
    public void removeProblemSource(ProblemSource source) {
        sources.remove(source);
    }

    /** Returns the node's list of problems. */
    @Provisional
    public NodeHealth health() {
        return health;
    }

    /**
     * Adds a group and starts recording its event history. The history contains no messages, so it costs nothing while
     * the group is stable.
     */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        Group group = open.group();
        EventHistory history = new EventHistory(group);
        groups.put(group, new Tracked(history, group.listen(history)));
    }

    /** Stops tracking a group, and closes the listener that was registered with the group. */
    public void removeGroup(OpenGroup open) {
        Optional.ofNullable(groups.remove(open.group()))
                .ifPresent(tracked -> tracked.listener().close());
    }

    /** Adds an extension, unless it is invalid or conflicts with the core or another extension. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addExtension(Extension extension) {
        Extensions.Contribution contribution = Extensions.Contribution.of(extension);
        update(() -> offered.add(contribution));
    }

    /** Removes an extension. Requests that its handlers are already processing continue. */
    public void removeExtension(Extension extension) {
        update(() -> offered.removeIf(each -> each.extension().equals(extension)));
    }

    /** Sets the routes that only the HTTP server has. They take precedence over those of extensions. */
    public void setServerRoutes(List<Route> routes) {
        update(() -> serverRoutes = List.copyOf(routes));
    }

    /** Calls a listener now, and after each change of the {@link #extensions}. The calls never overlap. */
    public Registration watchExtensions(Runnable listener) {
        update(() -> listeners.add(listener));
        return () -> update(() -> listeners.remove(listener));
    }

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            extensions = null;
            listeners.forEach(Runnable::run);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the current commands and routes. */
    public Extensions extensions() {
        Extensions current = extensions;
        return current == null ? buildExtensions() : current;
    }

    private Extensions buildExtensions() {
        lock.lock();
        try {
            Extensions built = new Extensions(offered, serverRoutes);
            built.refusals().stream()
                    .filter(problem -> !loggedRefusals.contains(problem))
                    .forEach(problem -> LOG.error("{}", problem.message()));
            loggedRefusals = built.refusals();
            extensions = built;
            return built;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the history of a group's recent events. */
    public EventHistory history(Group group) {
        return Optional.ofNullable(groups.get(group))
                .orElseThrow(() -> missing(group.name()))
                .history();
    }

    /** Returns all groups, sorted by name. */
    public List<Group> groups() {
        return groups.keySet().stream()
                .sorted(Comparator.comparing(Group::name))
                .toList();
    }

    /**
     * Returns the group with the given name.
     *
     * @throws Problem if there is no such group. The message suggests the closest name
     */
    public Group group(String name) {
        return groups.keySet().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> missing(name));
    }

    private Problem missing(String name) {
        List<String> nearest = NameSuggestions.to(
                name, groups.keySet().stream().map(Group::name).toList());
        if (nearest.isEmpty()) {
            // A node also has no groups for a moment after it starts.
            return new Problem(
                            Problem.UNAVAILABLE,
                            "no-groups",
                            "this node is not in any group yet: try again; 'consort status' shows why")
                    .later();
        }
        return new Problem(
                        Problem.NOT_FOUND,
                        "no-such-group",
                        "no group '" + name + "' on this node; closest match: '" + nearest.get(0) + "'")
                .with("nearest", nearest.get(0));
    }

    /** Returns the configured settings of a group. */
    Map<String, Object> settings(Group group) {
        Map<String, Object> settings = new TreeMap<>();
        for (Dictionary<String, Object> properties : groupConfigurations()) {
            if (group.name().equals(nameIn(properties))) {
                Collections.list(properties.keys()).forEach(key -> settings.put(key, properties.get(key)));
            }
        }
        settings.keySet().removeIf(Settings::isContainerKey);
        return settings;
    }

    /** Returns one name for each configuration of a group, also if the configuration lacks it. */
    private List<String> configuredGroups() {
        return groupConfigurations().stream()
                .map(properties -> properties.get("name") == null
                        ? String.valueOf(properties.get("service.pid"))
                        : nameIn(properties))
                .toList();
    }

    private static String nameIn(Dictionary<String, Object> properties) {
        return String.valueOf(properties.get("name")).trim();
    }

    private List<Dictionary<String, Object>> groupConfigurations() {
        try {
            ConfigurationAdmin admin = configurations;
            Configuration[] all =
                    admin == null ? null : admin.listConfigurations("(service.factoryPid=org.consort.group)");
            return all == null
                    ? List.of()
                    : Stream.of(all).map(Configuration::getProperties).toList();
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("cannot list configurations: " + e.getMessage(), e);
        }
    }
}
