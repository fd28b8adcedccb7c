package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.junit.jupiter.api.Test;

/**
 * Tests the distribution the way users run it: three processes in an encrypted group, with the script's default JVM
 * options.
 */
class SmokeTest extends ContainerFixture {

    @Test
    void three_containers_write_switch_their_stack_and_survive_two_kills() throws Exception {
        homes = TestHome.create(folder, "a", "b", "c");
        TestHome first = homes.get(0);
        TestHome last = homes.get(2);
        int httpPort = TestHome.freePort();
        last.configure("org.consort.http", "port = " + httpPort, "webconsole = " + ConsortScript.hasAddons());
        try (LineLoad load = new LineLoad(folder)) {
            for (TestHome home : homes) {
                home.configure("org.consort.transport.aeron-main", "bind = 127.0.0.1", "port = 0");
                load.into(home);
                start(home);
            }
            first.run("shell", "db create t").expect(0);
            first.run("shell", "db put t early kept").expect(0);
            first.run("shell", "db put t early lost --if 7000000000000000")
                    .expect(1)
                    .prints("not 7000000000000000");
            load.begin(homes.size());
            for (String stack : List.of("quorum --transport aeron", "ring --transport tcp")) {
                last.run("shell", "stack set " + stack).expect(0);
                load.awaitMore(500);
            }
            load.endsExactlyOnce();

            first.kill();
            awaitMembers(last, "b", "c");
            first.run("status").expect(1);
            homes.get(1).kill();
            awaitMembers(last, "c");
            ConsortScript.run("db", "put", "t", "late", "kept", "--home", "" + last.folder())
                    .expect(0);

            start(first);
            awaitMembers(last, "c", "a");
            first.run("shell", "db get t early").expect(0).prints("kept");
            first.run("shell", "db get t late").expect(0).prints("kept");
            assertServesPages(last, httpPort);
        }
        // Stop the containers normally, because killing them would leave Aeron's files in shared memory.
        first.run("stop", "--force");
        last.run("stop", "--force");
    }

    private static void start(TestHome home) throws Exception {
        ConsortScript.run(Map.of("CONSORT_OPTS", ""), "start", "--wait", "120", "--home", "" + home.folder())
                .expect(0);
    }

    private static void awaitMembers(TestHome home, String... names) throws Exception {
        String members = "\"members\":[\"" + String.join("\",\"", names) + "\"]";
        Await.until(members, () -> home.status().contains(members), home::log);
    }

    private static void assertServesPages(TestHome home, int port) throws Exception {
        String token = Files.readString(home.folder().resolve("data/http-tokens"))
                .replaceFirst(".*=", "")
                .trim();
        Map<String, String> pages =
                new HashMap<>(Map.of("/", "<title>Consort</title>", "/metrics", "consort_group_epoch"));
        if (ConsortScript.hasAddons()) {
            pages.put("/system/console/consort", "c (this node), a");
        }
        HttpClient client = HttpClient.newHttpClient();
        for (Map.Entry<String, String> page : pages.entrySet()) {
            Curl get = new Curl("GET", "http://127.0.0.1:" + port + page.getKey(), "", "any:" + token);
            String body = client.send(get.request(), BodyHandlers.ofString()).body();
            assertTrue(body.contains(page.getValue()), page + " is missing in: " + body);
        }
    }
}
