package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The console of a real container, in a real browser. */
@Tag("full")
class ConsoleTest extends ContainerFixture {

    private static final String OPERATOR = "0123456789abcdef".repeat(2);
    private static final String READER = "fedcba9876543210".repeat(2);
    private static final List<String> HOSTILE =
            List.of("<img src=x onerror=alert(1)>", "\"'&limit=1#%", "\u202egnp.exe", "W".repeat(250));

    @Test
    void console_follows_a_group_through_a_switch_a_hang_a_crash_and_a_restart() throws Exception {
        int port = TestHome.freePort();
        // Start the browser first, so that no containers are started if the browser is missing.
        try (Browser browser = new Browser()) {
            homes = TestHome.make(folder, "a", "b", "c");
            Path tokens = Files.write(folder.resolve("tokens"), List.of("ann = " + OPERATOR, "bob:read = " + READER));
            Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
            homes.get(0).configure("org.consort.http", "port = " + port, "credentials = " + tokens);
            for (TestHome home : homes) {
                home.run("start", "--wait", "90").expect(0);
            }
            checkLoginAndRole(browser, "localhost:" + port);
            String page = logIn(browser, "127.0.0.1:" + port, OPERATOR);
            checkManyWindows(browser, page);
            browser.await("#story", "3 members in a ring, over tcp");
            browser.await("h1", "Healthy, and can tolerate 1 failure");
            assertEquals("Skip to members", browser.press(Keys.TAB).getText());

            browser.click("#stack label", "quorum");
            browser.click("#stack button", "Switch to quorum over tcp");
            browser.click("dialog button", "Switch");
            browser.await("dialog", "The group runs on quorum over tcp");
            browser.awaitNo("#pauses", "…");
            browser.click("dialog button", "Close");
            browser.await("#story", "in a quorum led by");
            browser.await("#history", "The group switched to quorum over tcp");

            checkHang(browser);

            homes.get(2).signal("KILL");
            browser.await("#story", "2 members in a quorum");
            browser.await("#story", "c left");
            browser.await("#history", "c left: its process died");
            browser.awaitNo("#table tr[data-member=c]", "c");

            assertEquals(360, browser.widthAt(360));
            browser.await("h1", "Healthy, but can't tolerate a failure");

            checkLists(browser);
            checkRestart(browser, page);
        }
    }

    /** Opens the console with a token, and returns its address. */
    private static String logIn(Browser browser, String server, String token) {
        browser.open("http://any:" + token + "@" + server + "/console/icon.svg");
        browser.open("http://" + server + "/");
        return "http://" + server + "/";
    }

    private static void checkLoginAndRole(Browser browser, String server) throws Exception {
        assertTrue(refusal("http://" + server + "/v1/groups").startsWith("{"));
        // A headless browser can't cancel its prompt for a login, so it is given the response.
        browser.open("data:text/html;base64,"
                + Base64.getEncoder()
                        .encodeToString(refusal("http://" + server + "/").getBytes(UTF_8)));
        browser.await("h1", "Log in to see this page");
        browser.screenshot("login");

        logIn(browser, server, READER);
        browser.click("#stack label", "quorum");
        browser.click("#stack button", "Switch to quorum over tcp");
        browser.click("dialog button", "Switch");
        browser.await("dialog", "requires a token with the role 'operate'");
    }

    /** Returns the response to a browser that has no token. */
    private static String refusal(String address) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .header("Accept", "text/html,*/*")
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** A browser has only six connections to a server, for all its windows. */
    private static void checkManyWindows(Browser browser, String page) throws Exception {
        for (int i = 0; i < 6; i++) {
            browser.openWindow(page);
        }
        browser.await("h1", "Healthy");
        browser.await("#inventory", "No member takes part in an election.");
        browser.closeOtherWindows();
    }

    private void checkHang(Browser browser) throws Exception {
        TestHome other = homes.get(1);
        int seen = other.log().length();
        homes.get(0).signal("STOP");
        Await.until(
                "a is excluded",
                () -> other.log().substring(seen).contains("previous="),
                () -> other.log().substring(seen));
        homes.get(0).signal("CONT");
        browser.await("#history", "a left: the group excluded it");
        browser.await("#story", "3 members in a quorum");
    }

    /** Restarts the page's node with an invalid group file, so that it has no group until the file is corrected. */
    private void checkRestart(Browser browser, String page) throws Exception {
        TestHome home = homes.get(0);
        String first = browser.window();
        home.kill();
        browser.await("h1", "The state of the group is unknown");
        home.run("start", "--wait", "0");
        browser.await("#trouble", "The node is starting");
        browser.openWindow(page);
        browser.await("h1", "This node is starting");
        browser.screenshot("starting");
        browser.await("h1", "This node is not ready");
        browser.await("#story", "It is not in any group.");
        browser.await("#problems", "heartbeat.ms");
        browser.screenshot("no-group");

        browser.switchTo(first);
        home.addToGroup("heartbeat.ms = 100");
        browser.await("h1", "a is looking for its group");
        browser.awaitNo("#history", "The group switched");
    }

    private void checkLists(Browser browser) throws Exception {
        try (Node application = Node.start(NodeSettings.named("shop").with("tcp", "port", "0"))) {
            Group group = application.join(
                    GroupSettings.named(TestHome.GROUP).seeds(homes.get(0).address()));
            takeLocks(group);
            homes.get(0).run("shell", "memory create grid 64000B").expect(0);
            // The steps before have caused failed requests on purpose.
            browser.clearLog();
            browseLocks(browser);
            checkWholeTable(browser, group.get(Database.class));
            browser.assertClean();
        }
        homes.get(0).addToGroup("heartbeat.ms = soon");
        browser.await("#problems", "heartbeat.ms");
        browser.await("h1", "Degraded");
        homes.get(1).signal("STOP");
        browser.await("h1", "The group is blocked at a");
        browser.awaitNo("#latency output", "s");
        browser.screenshot("blocked");
        browser.click("#inventory button", "Locks");
        browser.await("#inventory", "This node can't know the leaders and holders while its group is blocked.");
        browser.click("#inventory button", "Maps");
        browser.await("#inventory tbody", "prices 0");
        browser.click("#inventory button", "Regions");
        browser.await("#inventory tbody", "grid 64 KB 0 B");
    }

    private static void takeLocks(Group group) throws Exception {
        Await.until("the application joins", group.joined()::isDone, group::stateDetail);
        Database database = group.get(Database.class);
        database.create("objects.locks").join();
        database.create("map.prices").join();
        Function<String, CompletableFuture<?>> lock =
                name -> database.lock(LockRequest.exclusive("objects.locks", Key.of(name)));
        for (int first = 0; first < 10_000; first += 500) {
            IntStream.range(first, first + 500)
                    .mapToObj("invoice-%04d"::formatted)
                    .map(lock)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        HOSTILE.forEach(name -> lock.apply("!" + name).join());
        var unused = lock.apply("invoice-9999");
    }

    private static void browseLocks(Browser browser) throws Exception {
        browser.click("#inventory button", "Elections");
        assertEquals("Locks", browser.press(Keys.ARROW_RIGHT).getText());
        browser.await("#inventory", "1–10 of 10,004");
        for (String name : HOSTILE) {
            browser.await("#inventory tbody", name);
        }
        ConsolePageTest.assertLegible(browser, "locks");

        browser.click("#inventory button", "Next");
        browser.await("#inventory", "11–20 of 10,004");
        browser.await("#inventory tbody tr", "invoice-0006 shop –");
        search(browser, HOSTILE.get(1));
        browser.await("#inventory", "1–1 of 1\n");
        search(browser, "ICE-9999");
        browser.await("#inventory tbody tr", "invoice-9999 shop shop");
    }

    private static void checkWholeTable(Browser browser, Database database) throws Exception {
        database.create("orders").join();
        database.lock(LockRequest.exclusive("orders", KeyRange.all())).join();
        var unused = database.lock(LockRequest.exclusive("orders", Key.of("17")));
        search(browser, "orders");
        browser.await("#inventory tbody", "Blocked: shop holds (whole table) in orders");
        browser.screenshot("whole-table");
        browser.click("#inventory button", "Tables");
        browser.await("#inventory tbody", "orders 0 0 B");
        search(browser, Keys.BACK_SPACE);
    }

    private static void search(Browser browser, CharSequence text) throws Exception {
        browser.click("#inventory input", "");
        browser.press(Keys.chord(Keys.CONTROL, "a"), text);
    }
}
