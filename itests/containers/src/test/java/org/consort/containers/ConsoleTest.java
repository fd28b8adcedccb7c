package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The console of a real container, in a real browser. */
@Tag("full")
class ConsoleTest extends ContainerFixture {

    @Test
    void a_person_switches_the_stack_by_clicks_and_sees_a_member_die() throws Exception {
        int port = TestHome.freePort();
        // Before the containers: without a browser there is nothing to start them for.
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
            browser.await("h1", "3 members in a ring, over tcp");
            assertEquals("Skip to members", browser.press(Keys.TAB).getText());

            browser.click("#stack label", "quorum");
            browser.click("#stack button", "Switch to quorum over tcp");
            browser.click("dialog button", "Switch");
            browser.await("dialog", "The group runs on quorum over tcp");
            browser.awaitNo("#pauses", "…");
            browser.click("dialog button", "Close");
            browser.await("h1", "in a quorum led by");
            browser.await("#history", "The group switched to quorum over tcp");

            homes.get(2).signal("KILL");
            browser.await("h1", "2 members in a quorum");
            browser.await("#story", "c left");
            browser.await("#history", "c left: its process died");
            browser.awaitNo("#table tr[data-member=c]", "c");

            assertEquals(360, browser.widthAt(360));
            browser.assertClean();
        }
    }
}
