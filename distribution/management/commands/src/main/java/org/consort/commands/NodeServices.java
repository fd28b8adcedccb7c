package org.consort.commands;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.Registration;
import org.consort.feature.FeatureReader;
import org.consort.internal.NameSuggestions;
import org.consort.internal.osgi.OpenGroup;
import org.consort.scheduler.Scheduler;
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

/** The current groups of this node, and the other services that handlers use. Thread-safe. */
@Component(service = NodeServices.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class NodeServices {

    private record Tracked(EventHistory history, Registration listener) {}

    private final Map<Group, Tracked> groups = new ConcurrentHashMap<>();
    private final Map<String, Scheduler> schedulers = new ConcurrentHashMap<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable FeatureReader featureReader;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable ConfigurationAdmin configurations;

    /**
     * Adds a group, and begins to record its history. That has no messages, so it costs nothing while the group is
     * stable.
     */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        Group group = open.group();
        EventHistory history = new EventHistory(group);
        groups.put(group, new Tracked(history, group.listen(history)));
    }

    /** Removes a group. */
    public void removeGroup(OpenGroup open) {
        Optional.ofNullable(groups.remove(open.group()))
                .ifPresent(tracked -> tracked.listener().close());
    }

    /** Adds the job scheduler of a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addScheduler(Scheduler scheduler, Map<String, Object> properties) {
        schedulers.put(String.valueOf(properties.get("consort.group")), scheduler);
    }

    /** Removes a scheduler. */
    public void removeScheduler(Scheduler scheduler) {
        schedulers.values().remove(scheduler);
    }

    /** Empty while the deployer is not running. */
    public Optional<FeatureReader> featureReader() {
        return Optional.ofNullable(featureReader);
    }

    /** The last events of a group. */
    public EventHistory history(Group group) {
        return Optional.ofNullable(groups.get(group))
                .orElseThrow(() -> missing(group.name()))
                .history();
    }

    /** All groups, sorted by name. */
    public List<Group> groups() {
        return groups.keySet().stream()
                .sorted(Comparator.comparing(Group::name))
                .toList();
    }

    /**
     * The group of this name.
     *
     * @throws Problem if there is none; its text suggests the nearest name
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
            // This is also the case for a moment after a start.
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

    /**
     * The scheduler of a group.
     *
     * @throws Problem if this node has none for the group; its text says how to configure one
     */
    Scheduler scheduler(String group) {
        Scheduler found = schedulers.get(group);
        if (found == null) {
            throw new Problem(
                    Problem.NOT_FOUND,
                    "no-scheduler",
                    "this node has no job scheduler for group '" + group
                            + "': to add one, create etc/org.consort.scheduler-" + group + ".cfg with 'group = " + group
                            + "' (and 'slots = 0' to run no jobs here). It is available while the node is in the group");
        }
        return found;
    }

    /** The configured settings of a group. */
    Map<String, Object> settings(Group group) {
        Map<String, Object> settings = new TreeMap<>();
        try {
            ConfigurationAdmin admin = configurations;
            Configuration[] all =
                    admin == null ? null : admin.listConfigurations("(service.factoryPid=org.consort.group)");
            for (Configuration each : all == null ? new Configuration[0] : all) {
                Dictionary<String, Object> properties = each.getProperties();
                if (group.name().equals(String.valueOf(properties.get("name")).trim())) {
                    Collections.list(properties.keys()).forEach(key -> settings.put(key, properties.get(key)));
                }
            }
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("cannot list configurations: " + e.getMessage(), e);
        }
        settings.keySet().removeIf(Settings::isContainerKey);
        return settings;
    }
}
