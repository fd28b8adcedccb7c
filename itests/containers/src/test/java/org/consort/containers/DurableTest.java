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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Containers whose group's log is on disk, killed all at once, and then repaired as {@code docs/voters.md} says. */
@Tag("full")
class DurableTest {

    private static final Pattern INDEX = Pattern.compile("\"index\":\"?(\\d+)");

    @TempDir
    private Path folder;

    private List<TestHome> homes = List.of();

    @AfterEach
    void stopAll() throws Exception {
        for (TestHome home : homes) {
            home.run("stop", "--force");
        }
    }

    @Test
    void a_group_outlives_kill_9_of_all_its_containers() throws Exception {
        homes = TestHome.create(folder, "a", "b", "c", "d");

        for (TestHome home : homes) {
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
        // Somebody deletes the logs of two of them. They write new ones.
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
        assertTrue(homes.get(0).log().contains("log=resumed"), homes.get(0).log());

        followRunbook(homes.get(0), homes.get(2), homes.get(3));
        assertTrue(submit(homes.get(0)) > next);
    }

    private void followRunbook(TestHome a, TestHome c, TestHome d) throws Exception {
        d.run("start").expect(0);
        Await.until("d is a learner", () -> run(a, "voters", "list").output().matches("(?s).*\nd +learner.*"), a::log);
        assertFalse(documented(a, "voters", "add", "d").contains("learner"));
        assertTrue(documented(a, "voters", "remove", "d").contains("learner"));
        d.run("stop").expect(0);

        c.run("stop").expect(0);
        run(a, "voters", "remove", "b").expect(1).says("no majority without c");
        Files.move(c.folder().resolve("data/log-main"), c.folder().resolve("lost"));
        c.run("start").expect(0);
        a.run("status").expect(2).says("consort voters replace c");
        documented(a, "voters", "replace", "c");
        a.run("status").expect(0);

        kill(homes.subList(1, 3));
        Await.until("a is blocked", () -> a.run("status").output().contains("BLOCKED"), a::log);
        documented(a, "shell", "stack set quorum storage=durable --force --yes");
    }

    /** Runs a command that the page has, and returns its output. */
    private static String documented(TestHome home, String... words) throws Exception {
        String line = "consort " + String.join(" ", words);
        assertTrue(
                Files.readString(Path.of("../../docs/voters.md"))
                        .replace("'", "")
                        .lines()
                        .anyMatch(line::equals),
                line);
        return run(home, words).expect(0).output();
    }

    /** A command of two words takes its options after both. */
    private static ConsortScript.Result run(TestHome home, String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--home", home.folder().toString()));
        return ConsortScript.run(all.toArray(String[]::new));
    }

    private static void kill(List<TestHome> victims) throws Exception {
        for (TestHome home : victims) {
            ProcessHandle.of(home.pid()).orElseThrow().destroyForcibly();
        }
        for (TestHome home : victims) {
            Await.until("it is dead", () -> home.run("status").code() == 1, home::log);
        }
    }

    /** All at once: none of them is in the group before a majority is. */
    private void startAll() throws Exception {
        for (TestHome home : homes.subList(0, 3)) {
            home.run("start", "--wait", "1");
        }
        for (TestHome home : homes.subList(0, 3)) {
            Await.until("it is in the group", () -> home.run("status").code() == 0, home::log);
        }
    }

    private static long submit(TestHome at) throws Exception {
        ConsortScript.Result result = at.run("shell", "submit hello --json").expect(0);
        Matcher matcher = INDEX.matcher(result.output());
        assertTrue(matcher.find(), result.output());
        return Long.parseLong(matcher.group(1));
    }
}
