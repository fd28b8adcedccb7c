package org.consort.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Users edit files and Config Admin at three nodes, also in the middle of requests and writes, while nodes are cut off,
 * lose responses, and restart with old files and caches. Each edit has a value of its own.
 */
class ReconcilerSimulationTest {

    private static final int SEEDS = Integer.getInteger("consort.config.seeds", 60);
    private static final List<String> PIDS = List.of("app", "app.pool~one");
    private static final List<String> KEYS = List.of("x", "y", "z");
    private static final String DELETED = "deleted";

    @Test
    void members_converge_in_one_order_and_the_group_gets_exactly_the_edits_of_users() {
        int versions = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                versions += new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertTrue(versions > 10 * SEEDS, "only " + versions + " versions");
    }

    private static final class Run {

        final Random random;
        final MemoryHistory group = new MemoryHistory();
        final List<User> users;
        int edits;
        int checkedVersions;

        Run(int seed) {
            random = new Random(seed);
            group.keptVersions = 1 + random.nextInt(4);
            users = Stream.of("a", "b", "c").map(User::new).toList();
        }

        int run() {
            for (int step = 0; step < 150; step++) {
                pick(users).act();
                users.forEach(User::checkEffective);
            }
            for (User user : users) {
                user.node.isCutOff = false;
                user.node.isReadOnly = false;
                user.node.afterRequest = () -> true;
                user.node.beforeWrite = user::checkOrder;
                user.reconcile();
            }
            int settled = group.versions.size();
            for (User user : users) {
                assertTrue(user.reconcile(), user.node.problems());
                user.node.restart(random.nextBoolean());
                assertTrue(user.reconcile(), user.node.problems());
                PIDS.forEach(user::checkConverged);
            }
            assertEquals(settled, group.versions.size(), "versions that nobody asked for");
            return settled;
        }

        <T> T pick(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        /** Checks that new versions change only what a user at their node has changed. */
        void checkVersions() {
            for (; checkedVersions < group.versions.size(); checkedVersions++) {
                Version version = group.versions.get(checkedVersions);
                List<Version> all = group.of(version.pid());
                int index = all.indexOf(version);
                assertEquals(index + 1, version.number());
                assertFalse(version.toString().contains(SimulatedNode.RESOLVED), "a secret is in " + version);
                Set<String> asked = users.get(version.member().charAt(0) - 'a').asked;
                Optional<Values> before =
                        index == 0 ? Optional.empty() : all.get(index - 1).values();
                if (version.values().isEmpty()) {
                    assertTrue(asked.contains(version.pid() + DELETED), "nobody has deleted " + version);
                } else if (before.isPresent() && !asked.contains(version.pid() + DELETED)) {
                    for (String key : before.get().differences(version.values().get())) {
                        String change =
                                change(version.pid(), key, plain(version).getOrDefault(key, ""));
                        assertTrue(asked.contains(change), "nobody has asked for " + change + " in " + version);
                    }
                } else if (index > 0) {
                    assertTrue(asked.contains(version.pid()), "nobody has asked for " + version);
                }
            }
        }

        static String change(String pid, String key, Object value) {
            return pid + " " + key + "=" + value;
        }

        static Map<String, Object> plain(Version version) {
            Map<String, Object> plain = new TreeMap<>();
            version.values().orElse(Values.NONE).byKey().forEach((key, value) -> plain.put(key, value.toObject()));
            return plain;
        }

        final class User {

            final SimulatedNode node;
            final Map<String, Map<String, Object>> oldFiles = new TreeMap<>();

            /** What this user has asked for since the node was last in step with the group. */
            final Set<String> asked = new HashSet<>();

            /** The last value that this user has set in each configuration, which the group must get or refuse. */
            final Map<String, String> owed = new HashMap<>();

            final Map<String, Long> applied = new HashMap<>();
            long lastWritten;
            boolean isInterrupted;

            User(String name) {
                node = new SimulatedNode(name, group);
                for (String pid : PIDS) {
                    oldFiles.put(
                            pid, Map.of("x", "old " + name, "url", "${env:URL}", "password", SimulatedNode.RESOLVED));
                    node.saveFile(pid, oldFiles.getOrDefault(pid, Map.of()));
                }
                node.afterRequest = () -> {
                    checkVersions();
                    interrupt();
                    return random.nextInt(12) > 0;
                };
                node.beforeWrite = pid -> {
                    checkOrder(pid);
                    interrupt();
                };
            }

            void interrupt() {
                if (random.nextInt(10) == 0) {
                    isInterrupted = true;
                    edit(pick(PIDS));
                }
            }

            void act() {
                String pid = pick(PIDS);
                switch (random.nextInt(20)) {
                    case 0, 1 -> node.isCutOff = !node.isCutOff && random.nextBoolean();
                    case 2 -> node.isReadOnly = !node.isReadOnly && random.nextInt(3) == 0;
                    case 3 -> restart();
                    case 4 -> {
                        node.reconciler.save();
                        node.restartAddon();
                    }
                    case 5 -> {
                        // Until a configuration is shared, a file replaces what a client has set, as it always does.
                        owed.keySet().removeIf(each -> copy(each).isEmpty());
                        Stream.of(pid).filter(node.files::containsKey).forEach(node::touch);
                    }
                    case 6, 7, 8, 9, 10 -> edit(pid);
                    default -> reconcile();
                }
            }

            void restart() {
                if (random.nextBoolean()) {
                    node.files.putAll(oldFiles);
                }
                if (random.nextInt(4) == 0) {
                    node.saved.clear();
                    node.admin.clear();
                    applied.clear();
                }
                owed.clear();
                lastWritten = 0;
                node.restart(random.nextBoolean());
            }

            void edit(String pid) {
                String key = pick(KEYS);
                String value = "edit " + edits++;
                int kind = random.nextInt(12);
                owed.remove(pid);
                if (kind == 0) {
                    asked.add(pid + DELETED);
                    node.delete(pid);
                } else if (kind == 1) {
                    node.removeFile(pid);
                } else if (kind < 7 && node.files.containsKey(pid)) {
                    Map<String, Object> lines = new TreeMap<>(node.files.getOrDefault(pid, Map.of()));
                    ask(pid, key, kind == 2 && lines.size() > 2 ? "" : value, lines);
                    node.saveFile(pid, lines);
                } else if (kind >= 10) {
                    Map<String, Object> lines = node.karafEdit(pid);
                    if (!node.admin.containsKey(pid)) {
                        // The user starts from nothing, and replaces the file.
                        asked.add(pid + DELETED);
                    }
                    ask(pid, key, value, lines);
                    node.karafUpdate(pid, lines);
                } else {
                    Map<String, Object> properties = node.read(pid);
                    ask(pid, key, kind == 7 ? "" : value, properties);
                    node.update(pid, properties);
                }
            }

            void ask(String pid, String key, String value, Map<String, Object> target) {
                asked.addAll(List.of(pid, change(pid, key, value)));
                node.log.removeIf(line -> line.startsWith(pid + ":"));
                if (value.isEmpty()) {
                    target.remove(key);
                } else {
                    target.put(key, value);
                    owed.put(pid, value);
                }
            }

            boolean reconcile() {
                isInterrupted = false;
                boolean isDone = node.reconcile();
                checkVersions();
                if (isDone && !isInterrupted) {
                    owed.forEach((pid, value) -> assertTrue(
                            group.of(pid).stream().anyMatch(each -> plain(each).containsValue(value))
                                    || node.log.stream().anyMatch(line -> line.startsWith(pid + ":")),
                            value + " was dropped silently"));
                    owed.clear();
                    asked.clear();
                }
                node.saved
                        .values()
                        .forEach(state -> assertFalse(
                                new String(state, ISO_8859_1).contains(SimulatedNode.RESOLVED), "a secret is saved"));
                return isDone;
            }

            /** Checks that new versions are written in the group's order, across configurations. */
            void checkOrder(String pid) {
                long revision = copy(pid).orElseThrow().revision();
                if (revision != applied.getOrDefault(pid, 0L)) {
                    assertTrue(revision > lastWritten, "revision " + revision + " after " + lastWritten);
                    assertTrue(revision > applied.getOrDefault(pid, 0L), "an older version");
                    lastWritten = revision;
                    applied.put(pid, revision);
                }
            }

            Optional<Version> copy(String pid) {
                return node.reconciler.inspect(pid, LocalConfiguration::copy);
            }

            void checkEffective() {
                for (String pid : PIDS) {
                    assertEquals(
                            applied.getOrDefault(pid, 0L),
                            copy(pid).map(Version::revision).orElse(0L));
                    copy(pid).ifPresent(version -> assertEquals(plain(version), shared(node.effective(pid))));
                }
            }

            void checkConverged(String pid) {
                Optional<Version> latest = group.latest(pid);
                assertEquals(latest.flatMap(Version::values).isPresent(), node.admin.containsKey(pid));
                assertEquals(latest.map(Run::plain).orElse(Map.of()), shared(node.read(pid)));
            }

            Map<String, Object> shared(Map<String, Object> properties) {
                Map<String, Object> rest = new TreeMap<>(properties);
                rest.keySet().removeAll(Set.of("url", "password", LocalConfiguration.REVISION));
                return rest;
            }
        }
    }
}
