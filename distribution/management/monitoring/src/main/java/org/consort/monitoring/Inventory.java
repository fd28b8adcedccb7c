package org.consort.monitoring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.VoterId;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.memory.Memory;
import org.consort.service.ServiceInfo;
import org.consort.service.Services;
import org.consort.spi.Blocking;

/**
 * Lists the objects that applications keep in a group, as values that can be written as JSON. {@code docs/openapi.yaml}
 * describes the items. Thread-safe.
 *
 * <p>Elections and locks are read linearizably, so a node that is cut off never reports a former leader. All other
 * lists are read from this node's local state.
 */
public final class Inventory {

    /** The names of the inventory lists, one for each kind of item that can be listed. */
    public static final List<String> LISTS =
            List.of("elections", "locks", "maps", "queues", "tables", "services", "regions", "agreements", "voters");

    private static final String LEADERS = "objects.leaders";
    private static final String LOCKS = "objects.locks";
    private static final String QUEUES = "objects.queues";
    private static final String MAP_PREFIX = "map.";
    private static final int BLOCKERS_LIMIT = 8;

    private final Group group;
    private final Predicate<String> isReadable;

    /**
     * Selects one page of a list. Lists are sorted by name.
     *
     * @param search text that an item's name, or a lock's table, must contain, ignoring case
     * @param offset how many matches to skip
     * @param limit the maximum number of items
     */
    public record Page(String search, long offset, int limit) {

        /** Throws {@link IllegalArgumentException} if the offset is negative, or the limit is not positive. */
        public Page {
            if (offset < 0 || limit < 1) {
                throw new IllegalArgumentException("the offset must be at least 0, and the limit at least 1");
            }
        }
    }

    /**
     * An item of a list. Its details can be expensive, so they are computed only if the item is on the requested page.
     */
    private record Item(String name, String table, Supplier<Map<String, Object>> details) {
        Item(String name, Supplier<Map<String, Object>> details) {
            this(name, "", details);
        }

        /** All named locks are in one table, so a part of that table's name must not match them all. */
        boolean matches(String search) {
            return name.toLowerCase(Locale.ROOT).contains(search)
                    || (table.equals(LOCKS)
                            ? table.equals(search)
                            : table.toLowerCase(Locale.ROOT).contains(search));
        }
    }

    private record LockedKeys(String table, KeyRange range) {
        LockedKeys(LockRequest.Scope scope) {
            this(scope.table(), scope.range());
        }

        boolean overlaps(LockedKeys other) {
            return table.equals(other.table)
                    && (range.contains(other.range.from()) || other.range.contains(range.from()));
        }

        String name() {
            if (range.equals(KeyRange.all())) {
                return "(whole table)";
            }
            return range.equals(KeyRange.only(range.from())) ? range.from().toString() : range.toString();
        }
    }

    /**
     * Creates the lists for a client. The predicate selects the tables that the client may read. Items from other
     * tables are neither listed nor counted.
     */
    public Inventory(Group group, Predicate<String> isReadable) {
        this.group = group;
        this.isReadable = isReadable;
    }

    /**
     * Returns the {@code items} of a page, and the {@code total} number of matches. May block for the group's
     * {@code read.timeout.ms}.
     *
     * @throws IllegalArgumentException if there is no such list, or the group lacks the model that the list needs
     * @throws NotExecutedException if this node can't determine the list at present
     */
    public Map<String, Object> read(String list, Page page) {
        return page(items(list), page);
    }

    /**
     * Like {@link #read(String, Page)}, but for a custom list. The function returns the fields of each item, keyed by
     * the item's name.
     */
    public static Map<String, Object> read(
            Group group, Function<Group, Map<String, Map<String, Object>>> list, Page page) {
        requireMember(group);
        return page(list.apply(group).entrySet().stream().map(each -> new Item(each.getKey(), each::getValue)), page);
    }

    private static Map<String, Object> page(Stream<Item> items, Page page) {
        String search = page.search().toLowerCase(Locale.ROOT);
        List<Item> matches = items.filter(item -> item.matches(search))
                .sorted(Comparator.comparing(Item::name))
                .toList();
        return Map.of(
                "total",
                matches.size(),
                "items",
                matches.stream()
                        .skip(page.offset())
                        .limit(page.limit())
                        .map(Inventory::facts)
                        .toList());
    }

    private static Map<String, Object> facts(Item item) {
        Map<String, Object> facts = new LinkedHashMap<>(Map.of("name", item.name()));
        facts.putAll(new TreeMap<>(item.details().get()));
        return facts;
    }

    private Stream<Item> items(String list) {
        return switch (list) {
            case "elections" -> elections();
            case "locks" -> locks();
            case "maps" -> maps();
            case "queues" -> queues();
            case "tables" -> tables();
            case "services" -> services();
            case "regions" -> regions();
            case "agreements" -> agreements();
            case "voters" ->
                voters(group.status()).stream().map(node -> new Item(String.valueOf(node.get("name")), () -> node));
            default -> throw new IllegalArgumentException("there is no list '" + list + "': use one of " + LISTS);
        };
    }

    private Stream<Item> elections() {
        return requests(linearizable(group, Database::locks), LEADERS::equals)
                .map(each -> new Item(
                        each.getKey().name(),
                        () -> Map.of(
                                "leader", String.join(" ", members(each.getValue(), true)),
                                "candidates", members(each.getValue(), false))));
    }

    private Stream<Item> locks() {
        List<LockInfo> all = linearizable(group, Database::locks);
        Map<Long, LockInfo> byId = all.stream().collect(Collectors.toMap(LockInfo::lock, lock -> lock));
        return requests(all, table -> !table.equals(LEADERS))
                .map(each -> new Item(
                        each.getKey().name(), each.getKey().table(), () -> lock(each.getKey(), each.getValue(), byId)));
    }

    /** Returns the details of a lock. They name the requests for other keys that keep its waiters from getting it. */
    private Map<String, Object> lock(LockedKeys keys, List<LockInfo> requests, Map<Long, LockInfo> byId) {
        Map<String, Object> facts = new HashMap<>(
                Map.of("table", keys.table(), "holders", members(requests, true), "waiters", members(requests, false)));
        Set<Long> listed = requests.stream().map(LockInfo::lock).collect(Collectors.toSet());
        List<String> blockers = requests.stream()
                .flatMap(waiter -> waiter.waitsFor().stream()
                        .filter(id -> !listed.contains(id))
                        .flatMap(id -> Stream.ofNullable(byId.get(id)))
                        .map(blocker -> describe(blocker, waiter)))
                .distinct()
                .limit(BLOCKERS_LIMIT)
                .toList();
        if (!blockers.isEmpty()) {
            facts.put("blockedBy", blockers);
        }
        return facts;
    }

    /** Says which member blocks a waiter, and with which keys if the client may read their table. */
    private String describe(LockInfo blocker, LockInfo waiter) {
        String keys = blocker.scopes().stream()
                .map(LockedKeys::new)
                .filter(its -> isReadable.test(its.table())
                        && waiter.scopes().stream().map(LockedKeys::new).anyMatch(its::overlaps))
                .findFirst()
                .map(its -> its.name() + " in " + its.table())
                .orElse("another lock");
        return blocker.member().name() + (blocker.token().isPresent() ? " holds " : " waits for ") + keys;
    }

    /** Returns the lock requests for each key or range of the selected tables, oldest request first. */
    private Stream<Map.Entry<LockedKeys, List<LockInfo>>> requests(List<LockInfo> locks, Predicate<String> tables) {
        Map<LockedKeys, List<LockInfo>> requests = new LinkedHashMap<>();
        Map<String, Boolean> isListed = new HashMap<>();
        for (LockInfo lock : locks) {
            for (LockRequest.Scope scope : lock.scopes()) {
                if (isListed.computeIfAbsent(scope.table(), tables.and(isReadable)::test)) {
                    requests.computeIfAbsent(new LockedKeys(scope), keys -> new ArrayList<>())
                            .add(lock);
                }
            }
        }
        return requests.entrySet().stream();
    }

    private static List<String> members(List<LockInfo> requests, boolean isHeld) {
        return requests.stream()
                .filter(lock -> lock.token().isPresent() == isHeld)
                .map(lock -> lock.member().name())
                .toList();
    }

    private Stream<Item> maps() {
        return tables().filter(table -> table.name().startsWith(MAP_PREFIX))
                .map(table -> new Item(table.name().substring(MAP_PREFIX.length()), table.details()));
    }

    private Stream<Item> tables() {
        return database().tables().values().stream()
                .filter(table -> isReadable.test(table.name()))
                .map(table -> new Item(table.name(), () -> Map.of("size", table.rows(), "bytes", table.bytes())));
    }

    /**
     * Lists the queues. The keys of a queue's rows begin with the queue's name and a NUL byte, so finding the names
     * requires reading only the first row of each queue.
     */
    private Stream<Item> queues() {
        List<Item> queues = new ArrayList<>();
        try (DatabaseSnapshot snapshot = database().snapshot()) {
            Optional<Key> from = hasTable(snapshot, QUEUES) ? Optional.of(Key.FIRST) : Optional.empty();
            while (from.isPresent()) {
                List<Row> first = snapshot.scan(QUEUES, KeyRange.from(from.get()), 1);
                if (first.isEmpty()) {
                    break;
                }
                Key name = beforeNul(first.get(0).key());
                KeyRange rows = KeyRange.prefix(name.next());
                queues.add(new Item(name.toString(), () -> Map.of("size", queueSize(rows))));
                from = rows.to();
            }
        }
        return queues.stream();
    }

    private static Key beforeNul(Key key) {
        byte[] bytes = key.bytes();
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return Key.of(Arrays.copyOf(bytes, length));
    }

    private long queueSize(KeyRange rows) {
        try (DatabaseSnapshot snapshot = database().snapshot()) {
            return snapshot.count(QUEUES, rows);
        }
    }

    private Stream<Item> services() {
        return model(group, Services.class, "services").list().values().stream()
                .map(service -> new Item(
                        service.name(),
                        () -> Map.of(
                                "replication", service.algorithm(),
                                "replicas", replicas(service, true),
                                "inactive", replicas(service, false),
                                "calls", service.calls(),
                                "detail", service.detail())));
    }

    private static List<String> replicas(ServiceInfo service, boolean isReady) {
        return service.replicas().stream()
                .filter(replica -> (replica.role() == ServiceInfo.Role.READY) == isReady)
                .map(replica -> replica.member().name())
                .toList();
    }

    private Stream<Item> regions() {
        return model(group, Memory.class, "memory").regions().values().stream()
                .map(region -> new Item(
                        region.name(),
                        () -> Map.of("bytes", region.sizeBytes(), "allocatedBytes", region.allocatedBytes())));
    }

    private Stream<Item> agreements() {
        return model(group, Equilibrium.class, "equilibrium").agreements().values().stream()
                .map(agreement -> new Item(agreement.name(), () -> agreement(agreement)));
    }

    /**
     * Returns the details of an agreement. If its value is a map, only the map's size is listed, because the map can be
     * large.
     */
    private static Map<String, Object> agreement(AgreementInfo info) {
        Map<String, Object> facts = new HashMap<>(Map.of("state", "empty", "detail", info.detail()));
        facts.put(
                "kind",
                info.kind() instanceof CustomKind custom
                        ? custom.function()
                        : info.kind() instanceof MaxMap
                                ? "max-map"
                                : info.kind().getClass().getSimpleName().toLowerCase(Locale.ROOT));
        info.status().ifPresent(status -> {
            facts.put("state", status.isSettled() ? "settled" : "converging");
            if (status.value() instanceof Map<?, ?> map) {
                facts.put("size", map.size());
            } else {
                facts.put("value", status.value());
            }
        });
        return facts;
    }

    private boolean hasTable(DatabaseSnapshot snapshot, String name) {
        TableInfo table = database().tables().get(name);
        return table != null && table.revision() <= snapshot.revision() && isReadable.test(name);
    }

    /**
     * Runs a linearizable read of the database and waits for its result. Throws {@link NotExecutedException}
     * immediately if the group is blocked.
     */
    public static <T> T linearizable(Group group, Function<Database, CompletableFuture<T>> read) {
        if (group.state() == Group.State.BLOCKED) {
            throw new NotExecutedException(
                    Outcome.Reason.BLOCKED, "this node can't know the leaders and holders while its group is blocked");
        }
        return Blocking.join(Outcome.of(read.apply(model(group, Database.class, "database"))))
                .orThrow();
    }

    private Database database() {
        return model(group, Database.class, "database");
    }

    /** Fails if this node is not in the group, because its models would then appear to be empty. */
    private static void requireMember(Group group) {
        Group.State state = group.state();
        if (state == Group.State.JOINING || state == Group.State.LEFT) {
            throw new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, "this node is not in the group: ask a member");
        }
    }

    /** Returns the model that a list needs. Throws {@link IllegalArgumentException} if the group does not have it. */
    public static <T> T model(Group group, Class<T> type, String name) {
        requireMember(group);
        try {
            return group.get(type);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "this list needs the model '" + name + "', which group " + group.name()
                            + " does not have. To add it, see docs/guide/extending.md",
                    e);
        }
    }

    /** Returns the voters, followed by the other members. In an in-memory group, every member is a voter. */
    public static List<Map<String, Object>> voters(Group.Status status) {
        List<VoterId> members = status.view().stream()
                .flatMap(view -> view.members().stream())
                .map(VoterId::of)
                .toList();
        List<Map<String, Object>> nodes = new ArrayList<>();
        Stream.concat(status.voters().stream(), members.stream()).distinct().forEach(node -> {
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("name", node.name());
            facts.put("role", status.voters().isEmpty() || status.voters().contains(node) ? "voter" : "learner");
            if (!status.voters().isEmpty()) {
                facts.put("disk", Long.toHexString(node.disk()));
            }
            if (status.state() != Group.State.ACTIVE) {
                facts.put("state", "unknown");
            } else if (members.contains(node) && !status.missingVoters().contains(node)) {
                facts.put(
                        "state",
                        status.leader()
                                        .filter(leader -> leader.name().equals(node.name()))
                                        .isPresent()
                                ? "leader"
                                : "follower");
            } else {
                facts.put("state", "missing");
            }
            nodes.add(facts);
        });
        return nodes;
    }
}
