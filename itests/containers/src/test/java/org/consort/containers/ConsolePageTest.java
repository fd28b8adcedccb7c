package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consort.Health;
import org.consort.Health.Severity;
import org.consort.processes.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Tests the console page in a real browser. A fake node supplies the states and sizes of the group. */
@Tag("full")
class ConsolePageTest {

    private static final List<String> THREE = List.of("a", "b", "c");
    private static final String COLOUR = "return getComputedStyle(document.querySelector('h1')).color";
    private static final String IS_DISARMED = "return document.querySelector('#stack button').disabled";
    private static final Map<String, String> HEADLINES =
            Map.of("BLOCKED", "is blocked at", "JOINING", "is looking for its group", "LEFT", "has left the group");
    private static final String FAILURE =
            "a model failed: com.example.orders.inventory.ReservationNotFoundException: 4711";
    /**
     * A script that selects a theme. A script is needed because the theme list cannot be clicked while a dialog is
     * open.
     */
    private static final String CHOOSE_THEME =
            "const list = document.querySelector('#theme'); list.value = '%s'; list.dispatchEvent(new Event('change'))";

    private static final String LINKS =
            "return [...document.querySelectorAll('%s')].map(link => link.textContent + ' ' + link.href)";

    @AutoClose
    private static Browser browser;

    @AutoClose
    private CannedNode node;

    @BeforeAll
    static void start() {
        browser = new Browser();
    }

    @BeforeEach
    void listen() throws Exception {
        node = new CannedNode();
    }

    private void open(ObjectNode pulse) throws Exception {
        node.show(pulse);
        browser.open(node.address());
        browser.await("#foot", "As seen by");
    }

    private static Health.Problem problem(Severity severity, String message) {
        return new Health.Problem("SOME_CODE", "main", severity, "", message, false);
    }

    @Test
    void a_blocked_group_shows_the_reason_and_does_not_look_like_a_healthy_one() throws Exception {
        ObjectNode pulse = CannedNode.pulse("quorum", THREE);
        open(pulse);
        browser.await("#story", "3 members in a quorum led by a");
        Object calm = browser.ask(COLOUR);
        browser.click("#stack label", "ring");
        browser.await("#stack button", "Switch to ring");

        pulse.withObject("/group").put("state", "BLOCKED");
        node.showProblems(problem(Severity.NOT_READY, "too few of the voters are reachable; waiting for b, c"));
        node.show(pulse);
        browser.await("h1", "The group is blocked at a");
        browser.await("#problems", "too few of the voters are reachable; waiting for b, c");
        assertNotEquals(calm, browser.ask(COLOUR));
        assertEquals(true, browser.ask(IS_DISARMED), "a blocked group can't switch");
        browser.await("#groups", "main blocked");
    }

    @Test
    void a_protocol_without_a_leader_is_drawn_as_a_mesh() throws Exception {
        ObjectNode pulse = CannedNode.pulse("token", List.of("a", "b", "c", "d"));
        open(pulse);
        browser.await("#story", "4 members with the token protocol, led by a");

        pulse.withObject("/group/members/0").put("role", "member");
        node.show(pulse);
        browser.await("#story", "4 members with the token protocol, without a leader");
        assertEquals(6L, browser.ask("return document.querySelectorAll('#figure .link:not([marker-end])').length"));
        assertEquals(0L, browser.ask("return document.querySelectorAll('#figure .bead').length"));
        assertLegible(browser, "without-a-leader");
    }

    @Test
    @NeedsAddons
    void job_is_shown_with_its_attempt_its_last_checkpoint_and_missing_checkpoint_copies() throws Exception {
        node.showJobs("""
                {"count": 1, "jobs": [{"id": "melt", "state": "RUNNING", "why": "resumed from restart.400", "command": ["./run.sh"], "place": 2,
                 "submitted": "2026-12-17T10:00:00Z", "attempt": 2, "attempts": 5, "ranks": 4, "slots": {"a": 2, "c": 2}, "copies": 2,
                 "checkpoints": [{"name": "restart.900", "attempt": 2, "bytes": 353000, "sha256": "00", "written": "2026-12-17T10:05:00Z", "holders": ["c"]}]}]}
                """, """
                {"count": 1, "jobs": [{"id": "report", "state": "FAILED", "exitCode": 3, "why": "", "command": ["report"], "place": 1,
                 "submitted": "2026-12-17T09:00:00Z", "attempt": 1, "attempts": 1, "ranks": 1, "slots": {"b": 1}}]}
                """);
        open(CannedNode.pulse("ring", THREE));

        browser.click("#jobs summary", "Jobs");

        for (String text :
                List.of("resumed from restart.400", "2 of 5", "a × 2 and c × 2", "restart.900", "exit code 3")) {
            browser.await("#jobs", text);
        }
        browser.await("#jobs .bad", "1 of 2");
        browser.screenshot("jobs");
    }

    @Test
    @NeedsAddons
    void services_and_features_show_their_members_and_their_problems_as_text() throws Exception {
        node.showList("services", """
                {"name": "com.example.tickets.Tickets", "replication": "hot-standby", "replicas": ["a", "b"], "inactive": ["c"], "calls": 4711, "detail": ""}
                """, """
                {"name": "%s", "replication": "active", "replicas": [], "inactive": [], "calls": 0, "detail": "load() threw <img src=x onerror=alert(1)>"}
                """.formatted("W".repeat(64)));
        node.showList("features", """
                {"name": "checks", "version": "1.0.0-SNAPSHOT", "bundles": 2, "members": ["a", "b"], "failed": ["orders-7d9f8b6c5-xmb0q"]}
                """);
        open(CannedNode.pulse("ring", THREE));

        assertList("Services", "Tickets hot-standby a and b c 4,711", "threw <img src=x onerror=alert(1)>");
        assertList("Features", "checks 1.0.0-SNAPSHOT a and b orders-7d9f8b6c5-xmb0q 2");
    }

    @Test
    void regions_show_their_sizes_and_agreements_show_values_of_any_kind() throws Exception {
        node.showList("regions", """
                {"name": "grid", "bytes": 64000000000, "allocatedBytes": 0}
                """);
        node.showList("agreements", """
                {"name": "clock", "kind": "<b>median</b>", "state": "empty", "detail": ""}
                """, """
                {"name": "load", "kind": "average", "state": "converging", "value": 0.30000000000000004, "detail": ""}
                """, """
                {"name": "positions", "kind": "max-map", "state": "settled", "size": 1200, "detail": ""}
                """);
        open(CannedNode.pulse("ring", THREE));

        assertList("Regions", "grid 64 GB 0 B");
        assertList("Agreements", "<b>median</b> empty –", "converging 0.3\n", "settled 1,200 entries");
    }

    private static void assertList(String title, String... texts) throws Exception {
        browser.click("#inventory button", title);
        for (String text : texts) {
            browser.await("#inventory tbody", text);
        }
        assertLegible(browser, title);
    }

    @Test
    void headline_and_problems_follow_the_list_of_the_node() throws Exception {
        ObjectNode pulse = CannedNode.pulse("ring", THREE);
        node.showProblems(problem(Severity.NOTICE, "<b>a rescue file</b>"));
        open(pulse);
        browser.await("#problems", "notice\n<b>a rescue file</b>");
        browser.await("h1", "Healthy, and can tolerate 1 failure");

        node.showProblems(problem(Severity.NOT_LIVE, "a thread is stuck"));
        browser.await("h1", "This node needs a restart");
        node.showProblems(problem(Severity.NOT_READY, "a model has failed"));
        browser.await("h1", "This node is not ready");
        node.showProblems(problem(Severity.DEGRADED, "another group with this name is running, with x"));
        browser.await("#problems", "another group with this name is running, with x");
        browser.await("#groups", "main degraded");
        browser.await("h1", "Degraded, but can tolerate 1 more failure");

        pulse.withObject("/group/members/2").put("suspected", true);
        node.show(pulse);
        browser.await("h1", "Degraded, and can't tolerate a failure");
    }

    @Test
    void page_follows_the_url_and_the_back_button() throws Exception {
        String selected = "#inventory [aria-selected=true]";
        open(CannedNode.pulse("ring", THREE));
        browser.open(node.address() + "#group=main&list=locks&search=invoice");
        browser.await(selected, "Locks");
        assertEquals("invoice", browser.ask("return document.querySelector('#inventory input').value"));

        browser.click("#inventory button", "Maps");
        browser.await(selected, "Maps");
        browser.ask("document.querySelector('.skip').focus()");
        assertEquals("members", browser.press(Keys.ENTER).getDomAttribute("id"));
        assertEquals("#group=main&list=maps&search=invoice", browser.ask("return location.hash"));
        browser.ask("history.back()");
        browser.await(selected, "Locks");
        browser.ask("history.back()");
        browser.await(selected, "Elections");
        assertEquals("", browser.ask("return document.querySelector('#inventory input').value"));

        browser.open(node.address() + "#list=constructor");
        browser.await("#inventory", "There is no list ‘constructor’.");
    }

    @Test
    void unknown_group_is_not_replaced_by_another_one() throws Exception {
        open(CannedNode.pulse("ring", THREE));
        browser.open(node.address() + "#group=<i>orders");
        browser.await("h1", "This node has no group ‘<i>orders’");
        assertEquals("", browser.text("#members"));
        browser.screenshot("unknown-group");

        browser.click("#groups a", "main");
        browser.await("h1", "Healthy");
    }

    @Test
    void history_continues_with_the_events_of_a_restarted_node() throws Exception {
        ObjectNode pulse = CannedNode.pulse("ring", THREE);
        ObjectNode event = pulse.withArray("/events").addObject();
        event.put("id", 7).put("time", 1).put("type", "state").put("state", "BLOCKED");
        open(pulse);
        browser.await("#history", "The group was blocked");

        event.put("id", 1).put("state", "ACTIVE");
        node.show(pulse);
        browser.await("#history", "This node became active");
        assertEquals(1L, browser.ask("return document.querySelectorAll('#history li').length"));
    }

    @Test
    void latency_is_not_shown_when_the_last_sample_has_none() throws Exception {
        ObjectNode pulse = CannedNode.pulse("ring", THREE);
        pulse.withObject("/rates/read").put("medianMicros", 400).put("maxMicros", 900);
        open(pulse);
        browser.await("#latency output", "400 µs – 900 µs");

        pulse.withArray("/before").add(pulse.get("rates").deepCopy());
        pulse.withObject("/rates")
                .put("time", pulse.at("/rates/time").asLong() + 1000)
                .putObject("read");
        node.show(pulse);
        browser.awaitNo("#latency output", "µs");
    }

    @Test
    void stack_shows_its_settings_and_a_switch_says_which_it_drops() throws Exception {
        ObjectNode pulse = CannedNode.pulse("quorum", THREE);
        pulse.withObject("/group/stack/settings").put("storage", "durable");
        open(pulse);
        browser.await("#stack", "durable, with a log on disk");
        browser.await("#stack", "storage = durable");

        browser.click("#stack label", "aeron");
        browser.click("#stack button", "Switch to quorum over aeron");
        browser.await("dialog", "It keeps its settings: storage = durable.");
        browser.click("dialog button", "Cancel");
        browser.click("#stack label", "ring");
        browser.click("#stack button", "Switch to ring");
        browser.await("dialog .trouble", "are dropped");
        browser.await("dialog .trouble", "storage = durable. The group will no longer be durable");
        browser.screenshot("durable-switch");
        assertEquals("cancel", browser.ask("return document.activeElement.id"));
    }

    @Test
    void rejected_stack_change_disables_the_switch_button() throws Exception {
        open(CannedNode.pulse("ring", THREE));
        browser.click("#stack label", "quorum");
        browser.click("#stack button", "Switch to quorum over tcp");

        node.refuse(409, "nothing was changed: c can't");
        browser.click("dialog button", "Switch");
        browser.await("dialog", "Nothing was changed: c can't.");
        browser.press(Keys.ENTER);
        assertEquals(true, browser.ask(IS_DISARMED), "still armed");
        browser.await("#stack label:has([name=protocol]:checked)", "ring");
    }

    @Test
    void stack_change_that_times_out_is_shown_as_unknown_outcome() throws Exception {
        open(CannedNode.pulse("ring", THREE));
        node.refuse(504, "the request may have been executed, or may still be");
        browser.click("#stack label", "quorum");
        browser.click("#stack button", "Switch to quorum");
        browser.click("dialog button", "Switch");
        browser.await("dialog", "The outcome of the switch is not known yet");
    }

    @ParameterizedTest
    @CsvSource({"ring, 3", "ring, 8", "ring, 20", "ring, 60", "quorum, 3", "quorum, 20", "quorum, 60"})
    void members_are_distinguishable_at_any_width_and_in_the_dark_theme(String protocol, int count) throws Exception {
        List<String> pods = pods(count + 5);
        ObjectNode pulse = CannedNode.pulse(protocol, pods.subList(0, count));
        ObjectNode view = pulse.withArray("/events").addObject();
        view.put("id", 2)
                .put("time", System.currentTimeMillis())
                .put("type", "view")
                .put("number", 2);
        view.putArray("joined");
        view.putArray("members").add(pods.get(0));
        pods.subList(count, count + 5).forEach(name -> view.withObject("/left").put(name, "died"));
        open(pulse);

        assertLegible(browser, protocol + "-" + count);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20, 60})
    void dialogs_and_unhealthy_groups_are_legible_at_any_width_and_in_the_dark_theme(int count) throws Exception {
        List<String> pods = pods(count);
        String missing = String.join(", ", pods.subList(count / 2, count));
        ObjectNode pulse = CannedNode.pulse("quorum", pods);
        open(pulse);
        assertLegibleDialogs(count, "nothing was changed: no answer from " + missing);

        for (int i = count / 2; i < count; i++) {
            pulse.withObject("/group/members/" + i)
                    .put("suspected", true)
                    .put("linkTo", false)
                    .put("linkFrom", false);
        }
        for (String state : List.of("BLOCKED", "JOINING", "LEFT")) {
            pulse.withObject("/group").put("state", state);
            node.showProblems(problem(Severity.NOT_READY, state.equals("LEFT") ? FAILURE : "waiting for " + missing));
            node.show(pulse);
            browser.await("h1", HEADLINES.get(state));
            browser.ask("scrollTo(0, 0)");
            assertLegible(browser, state + "-" + count);
        }
    }

    private void assertLegibleDialogs(int count, String refusal) throws Exception {
        node.refuse(409, refusal);
        browser.click("#stack label", "ring");
        browser.click("#stack button", "Switch to ring");
        browser.await("dialog h2", "Switch");
        assertLegible(browser, "switch-" + count);
        browser.click("dialog button", "Switch");
        browser.await("dialog", "Nothing was changed");
        assertLegible(browser, "refusal-" + count);
        browser.press(Keys.ENTER);
    }

    /** Returns names like those of Kubernetes pods, which differ only at the end. */
    private static List<String> pods(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "orders-7d9f8b6c5-xm" + (char) ('b' + i / 10) + i % 10 + "q")
                .toList();
    }

    static void assertLegible(Browser browser, String scene) throws Exception {
        String illegible = Files.readString(Path.of("src/test/resources/illegible.js"));
        for (int width : new int[] {390, 1400}) {
            assertEquals(width, browser.widthAt(width), scene + " scrolls sideways");
            for (String theme : List.of("light", "dark")) {
                browser.ask(CHOOSE_THEME.formatted(theme));
                // After a resize, the drawn members take a moment to move to their new positions.
                Await.until(
                        scene + " is legible, " + width + " wide, " + theme,
                        () -> browser.ask(illegible).equals(List.of()),
                        () -> "" + browser.ask(illegible));
                browser.screenshot(scene + "-" + width + "-" + theme);
            }
        }
    }

    @Test
    void ring_token_drawn_outside_the_figure_does_not_widen_the_page() throws Exception {
        open(CannedNode.pulse("ring", THREE));
        browser.await("#table", "c");
        browser.widthAt(390);
        browser.ask("document.querySelector('#figure .turning').style.translate = '500px'");
        assertEquals(390, browser.widthAt(390));
    }

    @Test
    void page_links_to_the_consoles_of_other_members_even_when_this_node_is_down() throws Exception {
        ObjectNode pulse = CannedNode.pulse("ring", List.of("a", "b", "c", "d"));
        pulse.withObject("/group/members/2/properties").put("console", "https://c.example.org/");
        pulse.withObject("/group/members/3/properties").put("console", "javascript:alert(1)");
        open(pulse);
        browser.await("#table", "b");
        int port = Integer.parseInt(node.address().replaceAll(".*:|/", ""));
        List<String> links =
                List.of("b http://127.0.0.1:" + (port + 1) + "/#group=main", "c https://c.example.org/#group=main");
        assertEquals(links, browser.ask(LINKS.formatted("#table a")));

        browser.ask("document.querySelector('#table a').focus()");
        pulse.withObject("/group/members/1").put("behind", 4711);
        node.show(pulse);
        browser.await("#table", "4,711");
        assertEquals("b", browser.ask("return document.activeElement.textContent"), "the focus is lost");

        node.close();
        browser.await("#trouble", "open the console of another member");
        assertEquals(links, browser.ask(LINKS.formatted("#trouble a")));
        assertEquals("The state of the group is unknown", browser.text("h1"));
        browser.screenshot("node-gone");
    }
}
