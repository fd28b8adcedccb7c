package org.consort.objects.osgi;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.database.Database;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.hooks.service.ListenerHook;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Provides the OSGi conditions {@code consort/GROUP/member} and {@code consort/GROUP/leader/ELECTION}.
 *
 * <p>A node is a candidate in an election while one of its bundles listens for that condition, in the same way that
 * Remote Service Admin imports services on demand. A node that lacks the dependent component therefore never takes the
 * leadership from a node that has it. Thread-safe.
 */
@Component(immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class Conditions implements ListenerHook, ProblemSource {

    private static final Pattern TERM = Pattern.compile("\\(osgi\\.condition\\.id=(consort/[^()*]*)\\)");
    private static final Pattern VALID = Pattern.compile("consort/[^/]+/(member|leader/[\\w.-]{1,64})");

    private final BundleContext context;
    private final Map<ListenerInfo, List<String>> wantedIds = new ConcurrentHashMap<>();
    private final Map<Group, GroupConditions> groups = new ConcurrentHashMap<>();

    /** Called by Declarative Services. */
    @Activate
    public Conditions(BundleContext context) {
        this.context = context;
    }

    /** Starts to provide the OSGi conditions of a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        GroupConditions conditions = new GroupConditions(context, group, () -> elections(group));
        groups.put(group, conditions);
        conditions.refresh();
    }

    /** Removes a group that the node is about to leave. */
    public void removeGroup(Group group) {
        Optional.ofNullable(groups.remove(group)).ifPresent(GroupConditions::close);
    }

    /**
     * Refreshes the conditions when a database service appears or disappears. Elections need the database, which may be
     * added to a group that is already running.
     */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "databaseChanged")
    public void databaseChanged(Database database) {
        groups.values().forEach(GroupConditions::refresh);
    }

    @Override
    public void added(Collection<ListenerInfo> listeners) {
        listeners.forEach(this::update);
    }

    @Override
    public void removed(Collection<ListenerInfo> listeners) {
        listeners.forEach(this::update);
    }

    /**
     * Records the conditions that a service listener waits for. It checks {@code isRemoved} itself, because the
     * framework may report the removal of a listener before its addition.
     */
    private void update(ListenerInfo listener) {
        List<String> ids = TERM.matcher(Objects.toString(listener.getFilter(), ""))
                .results()
                .map(term -> term.group(1))
                .toList();
        if (!ids.isEmpty()) {
            wantedIds.compute(listener, (same, before) -> listener.isRemoved() ? null : ids);
            groups.values().forEach(GroupConditions::refresh);
        }
    }

    private Stream<String> wanted() {
        return wantedIds.values().stream().flatMap(List::stream).distinct().sorted();
    }

    private Set<String> elections(Group group) {
        String prefix = GroupConditions.id(group, "leader/");
        return wanted().filter(id -> id.startsWith(prefix) && VALID.matcher(id).matches())
                .map(id -> id.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(
                        wanted().flatMap(id -> problem(id).stream()),
                        groups.values().stream().flatMap(group -> group.problems().stream()))
                .toList();
    }

    private Optional<Problem> problem(String id) {
        if (!VALID.matcher(id).matches()) {
            return Optional.of(ProblemCode.COMPONENT_FAILED.of(
                    id,
                    "condition '" + id + "' is invalid: write consort/GROUP/member or consort/GROUP/leader/NAME,"
                            + " where NAME has 1 to 64 letters, digits, '.', '_' or '-'"));
        }
        return groups.keySet().stream().anyMatch(group -> id.startsWith(GroupConditions.id(group, "")))
                ? Optional.empty()
                : Optional.of(ProblemCode.COMPONENT_WAITING.of(id, "condition '" + id + "' waits for its group"));
    }
}
