package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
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
import org.consort.database.LockRequest;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The console of a real container, in a real browser. */
@Tag("full")
class ConsoleTest extends ContainerFixture {

    private static final List<String> HOSTILE =
            List.of("<img src=x onerror=alert(1)>", "\"'&limit=1#%", "\u202egnp.exe", "W".repeat(250));

    @Test
    void web_console_switches_the_stack_and_shows_a_crashed_member_the_locks_and_a_blocked_group() throws Exception {
        int port = TestHome.freePort();
        // Start the browser first, so that no containers are started if the browser is missing.
        try (Browser browser = new Browser()) {
            homes = TestHome.make(folder, "a", "b", "c");
            Path tokens = folder.resolve("tokens");
            homes.get(0).configure("org.consort.http", "port = " + port, "credentials = " + tokens);
            for (TestHome home : homes) {
                home.run("start", "--wait", "90").expect(0);
            }
            String token = Files.readString(tokens).replaceFirst(".*=", "").trim();
            browser.open("http://any:" + token + "@127.0.0.1:" + port + "/console/icon.svg");
            browser.open("http://127.0.0.1:" + port + "/");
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

            homes.get(2).signal("KILL");
            browser.await("#story", "2 members in a quorum");
            browser.await("#story", "c left");
            browser.await("#history", "c left: its process died");
            browser.awaitNo("#table tr[data-member=c]", "c");

            assertEquals(360, browser.widthAt(360));
            browser.await("h1", "Healthy, but can't tolerate a failure");

            checkLists(browser);
        }
    }

    private void checkLists(Browser browser) throws Exception {
        try (Node application = Node.start(NodeSettings.named("shop").with("tcp", "port", "0"))) {
            takeLocks(application.join(
                    GroupSettings.named(TestHome.GROUP).seeds(homes.get(0).address())));
            homes.get(0).run("shell", "memory create grid 64000B").expect(0);
            browseLocks(browser);
            browser.assertClean();
        }
        homes.get(1).signal("STOP");
        browser.await("h1", "The group is blocked at a");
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
        search(browser, Keys.BACK_SPACE);
    }

    private static void search(Browser browser, CharSequence text) throws Exception {
        browser.click("#inventory input", "");
        browser.press(Keys.chord(Keys.CONTROL, "a"), text);
    }
}
