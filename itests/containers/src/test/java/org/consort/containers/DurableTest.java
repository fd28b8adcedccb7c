package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.launcher.client.ContainerProcess;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the containers of a durable group. They are all killed at once. Then the group is resized, upgraded and
 * repaired under load, following the runbooks.
 */
@Tag("full")
class DurableTest extends ContainerFixture {

    private static final Pattern INDEX = Pattern.compile("\"index\":\"?(\\d+)");

    @Test
    @Tag("soak")
    void durable_group_survives_kill_9_of_all_its_containers() throws Exception {
        homes = TestHome.create(folder, "a", "b", "c", "d", "e");

        for (TestHome home : homes) {
            install("consort-" + home.name(), false);
            Files.writeString(
                    home.folder().resolve("etc/org.consort.group-main.cfg"),
                    "protocol = quorum\nquorum.storage = durable\npolicy = static\nstatic.members = a, b, c\n",
                    StandardOpenOption.APPEND);
        }
        startAll();
        List<Long> acknowledged = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            acknowledged.add(submit(homes.get(i % 3)));
        }
        // Two members lose their log directories and must write new logs.
        for (TestHome home : homes.subList(0, 2)) {
            Files.move(home.folder().resolve("data/log-main"), home.folder().resolve("deleted"));
            Await.until("a new log", () -> home.log().contains("disk=works-again"), home::log);
        }
        acknowledged.add(submit(homes.get(2)));

        kill(homes.subList(0, 3));
        startAll();

        long next = submit(homes.get(0));
        assertTrue(
                next > acknowledged.get(acknowledged.size() - 1),
                "index " + next + " comes behind all that was acknowledged: " + acknowledged);
        assertTrue(homes.get(0).log().contains("log=found"), homes.get(0).log());

        try (RowLoad load = new RowLoad(homes)) {
            growAndShrink(homes.get(0), load);
            upgrade(homes.get(0), homes.get(3), load);
            repair(homes.get(0), homes.get(2), load);
        }
        assertTrue(submit(homes.get(0)) > next);
    }

    private void growAndShrink(TestHome a, RowLoad load) throws Exception {
        for (TestHome home : homes.subList(3, 5)) {
            run(home, "start").expect(0);
        }
        assertTrue(documented(a, "voters", "add", "d").matches("(?s).*\nd +voter.*\ne +learner.*"));
        assertFalse(run(a, "voters", "add", "e").expect(0).output().contains("learner"));
        load.assertEqualAndComplete(homes);

        run(a, "voters", "remove", "e").expect(0);
        assertTrue(documented(a, "voters", "remove", "d").matches("(?s).*\nd +learner.*\ne +learner.*"));
        for (TestHome home : homes.subList(3, 5)) {
            home.run("stop").expect(0);
        }
        load.assertEqualAndComplete(homes.subList(0, 3));
    }

    private void upgrade(TestHome a, TestHome old, RowLoad load) throws Exception {
        List<TestHome> voters = homes.subList(0, 3);
        install("consort-0.2.0", true);
        for (TestHome home : voters) {
            documented(home, "upgrade", "consort-0.2.0");
            assertTrue(documented(home, "status").contains("'counter' is at version level 0 of 1"));
            home.run("shell", "counter:increment").prints("Done");
            home.run("shell", "counter:negate").prints("consort versions raise");
            if (home.equals(a)) {
                run(a, "versions", "raise").expect(1).prints("does not support level 1 of 'counter'");
            }
            load.assertEqualAndComplete(voters);
        }
        assertTrue(documented(a, "versions", "list").matches("(?s).*\ncounter +0 +1.*"));
        assertTrue(documented(a, "versions", "raise").matches("(?s).*\ncounter +1 +1.*"));
        a.run("shell", "counter:negate").prints("Done");
        for (TestHome home : voters) {
            home.run("shell", "counter:value").prints("value=-3.");
        }

        run(old, "start", "--wait", "1");
        Await.until("a refusal", () -> old.log().contains("version level of 'counter' is 1"), old::log);
        old.run("stop", "--force");
    }

    /** Copies the distribution, and adds one of two builds of a model. */
    private void install(String name, boolean isNext) throws Exception {
        Program.of("cp", "-R", ConsortScript.distribution(), folder.resolve(name))
                .run()
                .expect(0);
        Jars.counter(folder.resolve(name).resolve("bundles/3"), isNext);
    }

    private void repair(TestHome a, TestHome c, RowLoad load) throws Exception {
        c.run("stop").expect(0);
        run(a, "voters", "remove", "b").expect(1).prints("no majority without c");
        Files.move(c.folder().resolve("data/log-main"), c.folder().resolve("lost"));
        run(c, "start").expect(0);
        a.run("status").expect(2).prints("consort voters replace c");
        documented(a, "voters", "replace", "c");
        a.run("status").expect(0);
        load.assertEqualAndComplete(homes.subList(0, 3));

        kill(homes.subList(1, 3));
        Await.until("a is blocked", () -> a.run("status").output().contains("BLOCKED"), a::log);
        documented(a, "shell", "stack set quorum storage=durable --force --yes");
    }

    /** Runs a command, after checking that it appears in a runbook, and returns its output. */
    private String documented(TestHome home, String... words) throws Exception {
        String line = "consort " + String.join(" ", words);
        assertTrue(
                (Files.readString(Path.of("../../docs/operations/voters.md"))
                                + Files.readString(Path.of("../../docs/operations/upgrades.md")))
                        .replace("'", "")
                        .lines()
                        .anyMatch(line::equals),
                line);
        return run(home, words).expect(0).output();
    }

    /**
     * Runs a command with the node's own copy of the distribution. {@code --home} is passed last, because options must
     * follow both words of a two-word command.
     */
    private Result run(TestHome home, String... words) throws Exception {
        Path script = folder.resolve("consort-" + home.name()).resolve("bin/consort");
        return Program.of(script, words, "--home", home.folder()).in(folder).run();
    }

    private static void kill(List<TestHome> victims) throws Exception {
        for (TestHome home : victims) {
            ContainerProcess.in(home.folder()).orElseThrow().destroyForcibly();
        }
        for (TestHome home : victims) {
            Await.until("it is dead", () -> home.run("status").code() == 1, home::log);
        }
    }

    /**
     * Starts the first three containers without waiting for each to join, because none can join until a majority is
     * running. Then waits until all three have joined.
     */
    private void startAll() throws Exception {
        for (TestHome home : homes.subList(0, 3)) {
            run(home, "start", "--wait", "1");
        }
        for (TestHome home : homes.subList(0, 3)) {
            Await.until("it is in the group", () -> home.run("status").code() == 0, home::log);
        }
    }

    private static long submit(TestHome at) throws Exception {
        Result result = at.run("shell", "submit hello --json").expect(0);
        Matcher matcher = INDEX.matcher(result.output());
        assertTrue(matcher.find(), result.output());
        return Long.parseLong(matcher.group(1));
    }
}
