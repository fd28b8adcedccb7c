package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Containers whose group's log is on disk, killed all at once. */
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
        homes = TestHome.make(folder, "a", "b", "c");
        String seeds = String.join(",", homes.stream().map(TestHome::address).toList());
        for (TestHome home : homes) {
            home.configure(
                    "org.consort.group-" + TestHome.GROUP,
                    "name = " + TestHome.GROUP,
                    "seeds = " + seeds,
                    "protocol = quorum",
                    "quorum.storage = durable");
        }
        startAll();
        List<Long> acknowledged = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            acknowledged.add(submit(homes.get(i % 3)));
        }
        // Somebody deletes the logs of two of them. They write new ones.
        for (TestHome home : homes.subList(0, 2)) {
            Files.move(
                    home.folder().resolve("data/log-" + TestHome.GROUP),
                    home.folder().resolve("deleted"));
            Await.until("a new log", () -> home.log().contains("disk=works-again"), home::log);
        }
        acknowledged.add(submit(homes.get(2)));

        for (TestHome home : homes) {
            ProcessHandle.of(home.pid()).orElseThrow().destroyForcibly();
        }
        for (TestHome home : homes) {
            Await.until("it is dead", () -> home.run("status").code() == 1, home::log);
        }
        startAll();

        long next = submit(homes.get(0));
        assertTrue(
                next > acknowledged.get(acknowledged.size() - 1),
                "index " + next + " comes behind all that was acknowledged: " + acknowledged);
        assertTrue(homes.get(0).log().contains("log=resumed"), homes.get(0).log());
    }

    /** All at once: none of them is in the group before a majority is. */
    private void startAll() throws Exception {
        for (TestHome home : homes) {
            home.run("start", "--wait", "1");
        }
        for (TestHome home : homes) {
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
