package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Apache Felix Web Console of a real container, in a real browser. */
@Tag("full")
@NeedsAddons
class FelixWebConsoleTest extends ContainerFixture {

    private static final String GROUP = "etc/org.consort.group-" + TestHome.GROUP + ".cfg";

    @Test
    void stack_selected_on_the_configuration_page_is_adopted_by_the_group() throws Exception {
        int port = TestHome.freePort();
        String address = "127.0.0.1:" + port + "/system/console/";
        // Start the browser first, so that no containers are started if the browser is missing.
        try (Browser browser = new Browser()) {
            homes = TestHome.make(folder, "a", "b");
            homes.get(0).configure("org.consort.http", "port = " + port, "webconsole = true");
            homes.get(0).addToGroup("heartbeat.ms = 150");
            for (TestHome home : homes) {
                home.run("start", "--wait", "90").expect(0);
            }
            String token = Files.readString(homes.get(0).folder().resolve("data/http-tokens"))
                    .replaceFirst(".*=", "")
                    .trim();
            assertEquals(401, status(address, "admin:admin"));
            assertEquals(401, status(address, "any:" + token + "0"));

            browser.open("http://any:" + token + "@" + address + "consort");
            browser.await("#groups", "a (this node), b");
            browser.await("#groups", "ring over tcp");
            browser.click("#groups a", "Configure");
            browser.choose("select[name=protocol]", "Quorum (Raft)");
            browser.click(".ui-dialog-buttonset button", "Save");

            for (TestHome home : homes) {
                Await.until(
                        home.name() + " shows the quorum",
                        () -> home.run("shell", "stack show").output().contains("quorum"),
                        home::log);
                assertFalse(home.log().contains("leaves to rejoin"), home.log());
            }
            assertTrue(Files.readString(homes.get(0).folder().resolve(GROUP)).contains("heartbeat.ms = 150"));
            browser.open("http://" + address + "consort");
            browser.await("#groups", "quorum over tcp");

            awaitProblem(browser, address);
            homes.get(0).configure("org.consort.http", "port = " + port);
            Await.until(
                    "the server is back without it", () -> status(address, "any:" + token) == 404, homes.get(0)::log);
        }
    }

    /** Configures a group whose seed is unreachable, and waits until the page shows the problem. */
    private void awaitProblem(Browser browser, String address) throws Exception {
        homes.get(0).configure("org.consort.group-lost", "name = lost", "seeds = 127.0.0.1:9");
        Await.until(
                "a group that is not found stands out",
                () -> {
                    browser.open("http://" + address + "consort");
                    return browser.text("#problems").matches("(?s).*not ready lost .*no member found.*");
                },
                () -> browser.text("body"));
        assertEquals("This node is not ready.", browser.text("#health.ui-state-error"));
        browser.await("#groups", "lost JOINING");
        browser.screenshot("felix");
    }

    /** Requests the console's bundle list and returns the HTTP status, or 0 if the port is closed. */
    private static int status(String address, String user) throws Exception {
        String encoded = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "bundles"))
                .header("Authorization", "Basic " + encoded)
                .build();
        try {
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException e) {
            return 0;
        }
    }
}
