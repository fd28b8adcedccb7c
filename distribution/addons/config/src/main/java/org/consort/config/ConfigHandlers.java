package org.consort.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Outcomes;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.commands.Route;
import org.consort.database.Database;
import org.consort.spi.access.Role;

/** Lists and changes the group's versions. Every member, including this one, then applies them by itself. */
final class ConfigHandlers {

    private static final String ALL = "/v1/groups/{group}/configurations";
    private static final String ONE = ALL + "/{pid}";
    private static final String VERSION = "pid version state";
    private static final int PID_LIMIT = 255;

    private final Supplier<Optional<Reconciler>> reconcilers;

    ConfigHandlers(Supplier<Optional<Reconciler>> reconcilers) {
        this.reconcilers = reconcilers;
    }

    static List<Command> commands() {
        return List.of(
                new Command("config list", "List the shared configurations", "GET ~/configurations")
                        .prints("configurations: pid version state member applied local"),
                new Command(
                                "config show PID [--version N]",
                                "Show the shared values of a configuration",
                                "GET ~/configurations/{PID}?version={--version}")
                        .prints(VERSION + " member; values: key type value")
                        .example("com.example.shop"),
                new Command(
                                "config history PID",
                                "List the kept versions of a shared configuration",
                                "GET ~/configurations/{PID}/versions")
                        .prints("versions: version state member changed")
                        .example("com.example.shop"),
                new Command(
                                "config set PID [KEY=VALUE]... [--remove KEY]...",
                                "Change keys of a shared configuration, or create it",
                                "POST ~/configurations/{PID}")
                        .sends("{'set': 'KEY=VALUE', 'remove': '--remove'}")
                        .prints(VERSION)
                        .example("com.example.shop currency=EUR limit:Integer=20"),
                new Command(
                                "config rollback PID [--to N]",
                                "Restore an earlier version of a shared configuration",
                                "POST ~/configurations/{PID}/rollback")
                        .sends("{'to': '--to'}")
                        .prints(VERSION)
                        .example("com.example.shop --to 3"),
                new Command(
                                "config delete PID",
                                "Delete a shared configuration at all members",
                                "DELETE ~/configurations/{PID}")
                        .prints(VERSION)
                        .example("com.example.shop"));
    }

    List<Route> routes() {
        return List.of(
                Route.of("GET", ALL, this::list).role(Role.READ),
                Route.of("GET", ONE, this::show).query("version"),
                Route.of("GET", ONE + "/versions", this::history),
                Route.of("POST", ONE, this::set).fields("set", "remove"),
                Route.of("POST", ONE + "/rollback", this::rollback).fields("to"),
                Route.of("DELETE", ONE, this::delete));
    }

    private ApiResponse list(ApiRequest request) throws InterruptedException {
        Reconciler reconciler = reconciler(request);
        Map<String, Object> rows = new TreeMap<>();
        for (Version version : result(request, table -> table.read(any -> true, any -> Long.MAX_VALUE))) {
            String pid = version.pid();
            Map<String, Object> facts = facts(version);
            facts.put(
                    "applied",
                    reconciler.isWritable(pid)
                            && reconciler.inspect(pid, LocalConfiguration::copy).equals(Optional.of(version)));
            facts.put(
                    "local",
                    reconciler
                            .inspect(pid, local -> Optional.of(local.localKeys()))
                            .orElse(List.of()));
            rows.put(pid, facts);
        }
        return ApiResponse.of(Map.of("configurations", List.copyOf(rows.values())));
    }

    private ApiResponse show(ApiRequest request) throws InterruptedException {
        List<Version> versions = versions(request);
        Version version = request.query()
                .number("version")
                .map(number -> find(versions, number))
                .orElse(last(versions));
        Map<String, Object> facts = facts(version);
        facts.put(
                "values",
                version.values().orElse(Values.NONE).byKey().entrySet().stream()
                        .map(entry -> new TreeMap<>(Map.of(
                                "key", entry.getKey(),
                                "type", entry.getValue().type(),
                                "value", entry.getValue().text())))
                        .toList());
        return ApiResponse.of(facts);
    }

    private ApiResponse history(ApiRequest request) throws InterruptedException {
        List<Object> rows = new ArrayList<>();
        Values before = Values.NONE;
        for (Version version : versions(request)) {
            Values values = version.values().orElse(Values.NONE);
            Map<String, Object> facts = facts(version);
            facts.put("changed", List.copyOf(values.differences(before)));
            rows.add(facts);
            before = values;
        }
        return ApiResponse.of(Map.of("versions", rows));
    }

    private ApiResponse set(ApiRequest request) throws InterruptedException {
        String pid = pid(request);
        Reconciler reconciler = reconciler(request);
        Map<String, String> assignments = request.fields().texts("set");
        List<String> removals = request.fields().list("remove");
        return change(request, pid, latest -> {
            Optional<Values> current = latest.flatMap(Version::values);
            if (assignments.isEmpty() && removals.isEmpty() && current.isPresent()) {
                throw new IllegalArgumentException("there is nothing to change: give KEY=VALUE, or a key to remove");
            }
            return Optional.of(assign(current.orElse(Values.NONE), assignments, removals, reconciler.selection));
        });
    }

    private static Values assign(
            Values current, Map<String, String> assignments, List<String> removals, Selection selection) {
        Map<String, Value> next = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        next.putAll(current.byKey());
        Set<String> named = Values.newKeySet();
        for (String key : removals) {
            named.add(key);
            if (next.remove(key) == null) {
                throw new IllegalArgumentException("there is no shared key '" + key + "' to remove");
            }
        }
        assignments.forEach((name, text) -> {
            int colon = name.lastIndexOf(':');
            String key = colon < 0 ? name : name.substring(0, colon);
            Value old = next.get(key);
            try {
                if (!named.add(key)) {
                    throw new IllegalArgumentException("it is given twice");
                }
                String type = colon >= 0 ? name.substring(colon + 1) : old == null ? "String" : old.type();
                next.put(key, shareable(key, Value.parse(type, text), selection));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("key '" + key + "': " + e.getMessage(), e);
            }
        });
        return new Values(next).checked();
    }

    private static Value shareable(String key, Value value, Selection selection) {
        if (key.isEmpty() || !key.equals(key.strip()) || key.startsWith(".") || LocalConfiguration.isAutomatic(key)) {
            throw new IllegalArgumentException("it is empty, has spaces around it, or is reserved");
        } else if (selection.isLocalKey(key)) {
            throw new IllegalArgumentException("it looks like a secret, or is in 'local.keys', so it stays at each"
                    + " node. Put it into the nodes' files, or add it to 'shared.keys' in " + Selection.PID);
        } else if (value.hasVariable()) {
            throw new IllegalArgumentException(
                    "a value with ${ or $[ is a variable, which stays at each node. Put it into the nodes' files");
        }
        return value;
    }

    private ApiResponse rollback(ApiRequest request) throws InterruptedException {
        List<Version> versions = versions(request);
        Version seen = last(versions);
        Optional<Long> number = request.fields().numberIf("to");
        if (number.isEmpty() && versions.size() == 1) {
            throw Refusals.refused("NO_EARLIER_VERSION", seen.pid() + " has no version before " + seen.number());
        }
        Version target = number.map(to -> find(versions, to)).orElseGet(() -> versions.get(versions.size() - 2));
        return change(request, seen.pid(), latest -> {
            if (!latest.equals(Optional.of(seen))) {
                throw Refusals.refused("CONFLICT", "another change came first: see 'config history', and try again");
            }
            return target.values();
        });
    }

    private ApiResponse delete(ApiRequest request) throws InterruptedException {
        return change(request, last(versions(request)).pid(), latest -> Optional.empty());
    }

    /** Adds a version, unless the values stay the same. Responds with the version that has the values. */
    private static ApiResponse change(
            ApiRequest request, String pid, Function<Optional<Version>, Optional<Values>> change)
            throws InterruptedException {
        AtomicReference<Optional<Version>> before = new AtomicReference<>(Optional.empty());
        Optional<Version> added = result(
                request,
                table -> table.append(pid, latest -> {
                    before.set(latest);
                    Optional<Values> values = change.apply(latest);
                    return latest.map(Version::values).equals(Optional.of(values))
                            ? Optional.empty()
                            : Optional.of(Version.after(latest, pid, values));
                }));
        Map<String, Object> facts = facts(added.or(before::get).orElseThrow());
        facts.remove("member");
        request.caller().audit("shared configuration " + pid + " is at version " + facts.get("version"));
        return ApiResponse.of(facts);
    }

    private List<Version> versions(ApiRequest request) throws InterruptedException {
        String pid = pid(request);
        List<Version> versions = result(request, table -> table.read(pid::equals, any -> 0));
        if (versions.isEmpty()) {
            throw new Problem(
                    Problem.NOT_FOUND,
                    "no-such-configuration",
                    "the group has no configuration '" + pid + "'; 'config list' shows those that it has");
        }
        return versions;
    }

    private static Version find(List<Version> versions, long number) {
        return versions.stream()
                .filter(version -> version.number() == number)
                .findFirst()
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "no-such-version",
                        "the group does not have version " + number + "; 'config history' shows those that it keeps"));
    }

    private static Version last(List<Version> versions) {
        return versions.get(versions.size() - 1);
    }

    private static Map<String, Object> facts(Version version) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("pid", version.pid());
        facts.put("version", version.number());
        facts.put("state", version.values().isPresent() ? "present" : "deleted");
        facts.put("member", version.member());
        return facts;
    }

    /** Returns the PID of a request, after checking that the client may use it. */
    private String pid(ApiRequest request) {
        request.requireToken("a configuration can contain secrets, and controls the applications of all members");
        String pid = request.variable("pid");
        if (pid.length() > PID_LIMIT || !pid.matches("[^\\s\\p{Cntrl}*~]+(~[^\\p{Cntrl}*]+)?")) {
            throw Problem.bad("wrong-value", "'" + pid + "' is neither a PID nor FACTORY~NAME");
        } else if (!reconciler(request).selection.sharesPid(pid)) {
            throw new Problem(
                    Problem.NOT_FOUND,
                    "not-shared",
                    "this node does not share '" + pid + "': see 'pids' in " + Selection.PID + ".cfg");
        }
        return pid;
    }

    private Reconciler reconciler(ApiRequest request) {
        String group = request.group().name();
        return reconcilers
                .get()
                .filter(reconciler -> reconciler.selection.group.equals(group))
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "not-shared",
                        "this node shares no configuration with group '" + group + "': create " + Selection.PID
                                + ".cfg with 'group = " + group + "' and 'pids = PID'"));
    }

    /** Waits for a request to the table, and reports what its function has thrown as the client's mistake. */
    private static <T> T result(ApiRequest request, Function<History, CompletableFuture<T>> call)
            throws InterruptedException {
        request.model(Database.class);
        CompletableFuture<T> future = call.apply(new ConfigurationTable(request.group()));
        try {
            return Outcomes.done(request, () -> future).value();
        } catch (Problem problem) {
            Throwable cause = future.handle(
                            (value, failure) -> Optional.ofNullable(failure).map(Throwable::getCause))
                    .getNow(Optional.empty())
                    .orElse(problem);
            if (cause instanceof IllegalArgumentException) {
                throw Problem.bad("wrong-value", String.valueOf(cause.getMessage()));
            }
            throw cause instanceof Problem own ? own : problem;
        } finally {
            future.cancel(false);
        }
    }
}
