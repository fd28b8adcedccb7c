package org.consort.commands;

import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.internal.osgi.Provider;
import org.consort.monitoring.Inventory;
import org.osgi.framework.FrameworkUtil;

/** The commands and routes of the core and of all extensions that are valid and free of conflicts. Immutable. */
public final class Extensions {

    /** The commands that the launcher or the shell runs itself. */
    public static final Set<String> RESERVED_VERBS = Set.of(
            ("backup completion create demo doctor example exit help log migrate prepare quit restore run sandbox shell"
                            + " start status stop upgrade version")
                    .split(" "));

    private static final String CORE = "the core";

    private final List<Contribution> accepted = new ArrayList<>();
    private final List<Health.Problem> refusals = new ArrayList<>();
    private final Routes routes;
    private final Routes httpRoutes;
    private final CommandCatalogue commands;

    /**
     * A copy of everything that an extension declares. The extension is read only once, so that its declarations can't
     * change after validation.
     */
    record Contribution(
            Extension extension,
            String name,
            List<Command> commands,
            List<Route> routes,
            List<InventoryList> lists,
            List<Extension.Gauge> gauges,
            Optional<URL> consoleScript,
            Optional<String> failure) {

        /** Reads an extension. If the extension throws an exception, the contribution contains only that failure. */
        static Contribution of(Extension extension) {
            try {
                return new Contribution(
                        extension,
                        Objects.requireNonNull(extension.name(), "its name is null"),
                        List.copyOf(extension.commands()),
                        List.copyOf(extension.routes()),
                        List.copyOf(extension.lists()),
                        List.copyOf(extension.gauges()),
                        Objects.requireNonNull(extension.consoleScript(), "its console script is null"),
                        Optional.empty());
            } catch (RuntimeException | LinkageError e) {
                return new Contribution(
                        extension,
                        extension.getClass().getSimpleName(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.of("it has thrown " + e));
            }
        }

        Provider provider() {
            return Provider.of(FrameworkUtil.getBundle(extension.getClass()));
        }

        /** Returns true if this is another version of the other's bundle, and they can't both be used. */
        boolean isVersionOf(Contribution other) {
            return provider().name().equals(other.provider().name())
                    && !provider().equals(other.provider())
                    && !Collections.disjoint(names(), other.names());
        }

        /**
         * Returns the names of the extension and of its commands, lists and gauges, which must be unique in a node.
         * Routes are checked separately.
         */
        Set<String> names() {
            Set<String> names = new LinkedHashSet<>(List.of("name '" + name + "'"));
            commands.forEach(command -> names.add("command '" + command.verb() + "'"));
            lists.forEach(list -> names.add("list '" + list.name() + "'"));
            gauges.forEach(gauge -> names.add("gauge '" + gauge.name() + "'"));
            return names;
        }
    }

    /**
     * Validates the contributions. Of several versions of a bundle, the highest one that is valid is used. In a
     * conflict between different bundles, the one that was installed first wins.
     *
     * @param serverRoutes the routes that only the HTTP server has
     */
    Extensions(List<Contribution> offered, List<Route> serverRoutes) {
        Map<Integer, String> reasons = new LinkedHashMap<>();
        List<Contribution> ordered = inOrder(offered);
        for (int i = 0; i < ordered.size(); i++) {
            Contribution next = ordered.get(i);
            try {
                if (accepted.stream().noneMatch(next::isVersionOf)) {
                    checkNames(next);
                    checkRoutes(next, serverRoutes);
                    accepted.add(next);
                }
            } catch (IllegalArgumentException e) {
                reasons.put(i, String.valueOf(e.getMessage()));
            }
        }
        reasons.forEach((index, why) -> refusals.add(refusal(ordered.get(index), why)));
        accepted.sort(Comparator.comparing(Contribution::name));
        this.routes = Routes.CORE.with(all(Contribution::routes));
        this.httpRoutes = routes.with(serverRoutes);
        this.commands = CommandCatalogue.of(lists(), all(Contribution::commands));
    }

    private static List<Contribution> inOrder(List<Contribution> offered) {
        Map<String, Long> firstIds = new HashMap<>();
        offered.forEach(
                each -> firstIds.merge(each.provider().name(), each.provider().id(), Math::min));
        return offered.stream()
                .sorted(Comparator.comparing(
                        Contribution::provider,
                        Comparator.comparingLong((Provider provider) -> firstIds.getOrDefault(provider.name(), 0L))
                                .thenComparing(Provider.PREFERENCE)))
                .toList();
    }

    private Health.Problem refusal(Contribution refused, String why) {
        Provider provider = refused.provider();
        Optional<Provider> instead = accepted.stream()
                .map(Contribution::provider)
                .filter(other -> other.name().equals(provider.name()) && !other.equals(provider))
                .findFirst();
        return provider.rejected(
                owner(refused) + " (" + refused.extension().getClass().getName() + ")", why, instead);
    }

    private void checkNames(Contribution next) {
        if (next.failure().isPresent()) {
            throw new IllegalArgumentException(next.failure().get());
        }
        if (!next.name().matches("[a-z][a-z0-9-]*")) {
            throw new IllegalArgumentException("its name may contain only lower-case letters, digits and dashes");
        }
        Map<String, String> owners = new HashMap<>();
        RESERVED_VERBS.forEach(verb -> owners.put("command '" + verb + "'", CORE));
        CommandCatalogue.CORE.verbs().forEach(verb -> owners.put("command '" + verb + "'", CORE));
        Inventory.LISTS.forEach(list -> owners.put("list '" + list + "'", CORE));
        accepted.forEach(other -> other.names().forEach(name -> owners.put(name, owner(other))));
        for (String name : next.names()) {
            if (owners.containsKey(name)) {
                throw new IllegalArgumentException(
                        "its " + name + " belongs to " + owners.get(name) + ": choose another name");
            }
        }
        if (!next.lists().stream().allMatch(list -> list.name().matches("[a-z]+"))) {
            throw new IllegalArgumentException("the name of a list may contain only lower-case letters");
        }
    }

    private void checkRoutes(Contribution next, List<Route> serverRoutes) {
        for (Route route : next.routes()) {
            if (!route.path().startsWith("/v1/") || !route.method().matches("GET|POST|PUT|DELETE")) {
                throw new IllegalArgumentException(
                        "its route " + route + " must use GET, POST, PUT or DELETE, and a path that begins with /v1/");
            }
            checkOverlap(route, Routes.CORE.with(serverRoutes).all(), CORE);
            accepted.forEach(other -> checkOverlap(route, other.routes(), owner(other)));
        }
        Routes usable = Routes.CORE.with(next.routes());
        for (Command command : next.commands()) {
            try {
                command.route(usable);
            } catch (Problem e) {
                throw new IllegalArgumentException(
                        "its command '" + command.name() + "' has no route: " + e.getMessage(), e);
            }
        }
    }

    private static void checkOverlap(Route route, List<Route> others, String owner) {
        for (Route other : others) {
            if (route.overlaps(other)) {
                throw new IllegalArgumentException(
                        "its route " + route + " overlaps " + other + " of " + owner + ": choose another path");
            }
        }
    }

    private static String owner(Contribution contribution) {
        return "extension '" + contribution.name() + "'";
    }

    private <T> List<T> all(Function<Contribution, List<T>> part) {
        return accepted.stream().flatMap(each -> part.apply(each).stream()).toList();
    }

    /** Returns a problem for each refused extension, which names its bundle and explains why it is not used. */
    public List<Health.Problem> refusals() {
        return List.copyOf(refusals);
    }

    /** Returns all commands. */
    public CommandCatalogue commands() {
        return commands;
    }

    /** Returns the routes for the shell and the admin socket. */
    public Routes routes() {
        return routes;
    }

    /** Returns the routes for HTTP. */
    public Routes httpRoutes() {
        return httpRoutes;
    }

    /** Returns the inventory lists that the extensions add. */
    public List<InventoryList> lists() {
        return all(Contribution::lists);
    }

    /** Returns the gauges that the extensions add. */
    public List<Extension.Gauge> gauges() {
        return all(Contribution::gauges);
    }

    /** Runs the health checks of the extensions in an active group. */
    public List<Extension.Fault> check(Group group) {
        List<Extension.Fault> faults = new ArrayList<>();
        for (Contribution each : accepted) {
            try {
                each.extension().check(group).ifPresent(faults::add);
            } catch (RuntimeException | LinkageError e) {
                String summary = "the health check of " + owner(each) + " has failed in group '" + group.name() + "'";
                faults.add(new Extension.Fault(summary, summary + ": " + e));
            }
        }
        return faults;
    }

    /** Returns the console script of the extension with the given name. */
    public Optional<URL> consoleScript(String name) {
        return accepted.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .flatMap(Contribution::consoleScript);
    }

    /** Returns the route from which the console and the command line learn what the extensions add. */
    static Route route() {
        return Route.get(
                        CommandCatalogue.EXTENSIONS_PATH,
                        request -> ApiResponse.of(Map.of(
                                "extensions",
                                request.node().extensions().accepted.stream()
                                        .map(Extensions::facts)
                                        .toList())))
                .load(Route.Load.LOCAL);
    }

    private static Map<String, Object> facts(Contribution contribution) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", contribution.name());
        facts.put(
                "commands",
                Stream.concat(
                                contribution.lists().stream().map(InventoryHandlers::command),
                                contribution.commands().stream())
                        .flatMap(command -> command.describe().stream())
                        .toList());
        facts.put("lists", contribution.lists().stream().map(Extensions::facts).toList());
        facts.put("consoleScript", contribution.consoleScript().isPresent());
        return facts;
    }

    private static Map<String, Object> facts(InventoryList list) {
        List<?> columns = list.tab().columns().stream()
                .map(column -> Map.of("field", column.field(), "title", column.title(), "count", column.isCount()))
                .toList();
        return Map.of(
                "name",
                list.name(),
                "title",
                list.tab().title(),
                "empty",
                list.tab().empty(),
                "columns",
                columns);
    }
}
