package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consort.commands.Command;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandRunner;
import org.consort.commands.Extension;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;
import org.consort.commands.Route;
import org.consort.database.Database;
import org.consort.internal.osgi.OpenGroup;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands and both tables, in a real group. */
class GroupTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(2);

    private static final SimulatedNode NODE = new SimulatedNode("a", new MemoryHistory());
    private static final NodeServices SERVICES = new NodeServices();

    @BeforeAll
    static void create_the_tables_and_routes() {
        Database database = CONSORT.group("a").get(Database.class);
        database.create(ConfigurationTable.TABLE).join();
        database.create(EventTable.TABLE).join();
        SERVICES.addGroup(new OpenGroup(CONSORT.group("a")));
        Reconciler reconciler = new Reconciler(
                new Selection(Map.of("pids", "app*", "group", CONSORT.group("a").name())), NODE, "", (pid, text) -> {});
        SERVICES.addExtension(new Extension() {
            @Override
            public String name() {
                return "config";
            }

            @Override
            public List<Command> commands() {
                return ConfigHandlers.commands();
            }

            @Override
            public List<Route> routes() {
                return new ConfigHandlers(() -> Optional.of(reconciler)).routes();
            }
        });
        run("set app.bad n:Integer=1");
    }

    private static String run(String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new CommandRunner(CommandCatalogue.onClassPath(), List.of(("config " + command).split(" ")), "")
                .run(
                        new LocalEndpoint(SERVICES, () -> false),
                        Path.of(""),
                        new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " ").strip();
    }

    @Test
    void commands_set_delete_and_roll_back_and_another_member_applies_the_result() throws InterruptedException {
        run("set app.pool~eu size:Integer=1 hosts:String[]=a,b\\,c url=x=1");
        run("set app.pool~eu SIZE=2 --remove url");
        assertEquals("PID VERSION STATE app.pool~eu 2 present", run("set app.pool~eu size=2"));
        assertEquals("PID VERSION STATE app.pool~eu 3 deleted", run("delete app.pool~eu"));
        run("rollback app.pool~eu");

        assertEquals(
                "PID VERSION STATE MEMBER app.pool~eu 4 present a KEY TYPE VALUE hosts String[] a,b\\,c size Integer 2",
                run("show app.pool~eu"));
        assertTrue(run("history app.pool~eu").contains("2 present a size url 3 deleted"), run("history app.pool~eu"));
        run("rollback app.pool~eu --to 1");
        assertTrue(NODE.reconciler.reconcile(() -> new ConfigurationTable(CONSORT.group("b"))));
        assertEquals("x=1", NODE.read("app.pool~eu").get("url"));
        assertFalse(run("list --json").contains("x=1"), "the list, which readers get, has values");
    }

    @Test
    void the_group_keeps_the_last_32_versions() {
        for (int n = 1; n <= 34; n++) {
            run("set app.busy n=" + n);
        }

        assertTrue(run("history app.busy").startsWith("VERSION STATE MEMBER CHANGED 3 present"));
        assertTrue(run("show app.busy --version 3").endsWith("n String 3"));
    }

    @ParameterizedTest
    @CsvSource({
        "set app.bad n=hush, key 'n': the value is not of the type Integer",
        "set app.bad n:Int=1, is not a type",
        "set app.bad password=hush, looks like a secret",
        "set app.bad home=${hush}, is a variable",
        "set app.bad service.pid=x, is reserved",
        "set app.bad a=1 A=2, given twice",
        "set app.bad --remove m, no shared key 'm'",
        "set app.bad, nothing to change",
        "set org.consort.node name=b, does not share",
        "set app~ a=1, neither a PID",
        "delete app.none, has no configuration",
        "rollback app.bad, no version before 1",
        "rollback app.bad --to 5, does not have version 5"
    })
    void a_mistake_changes_nothing_and_its_error_quotes_no_value(String command, String error) {
        String message = String.valueOf(
                assertThrows(RuntimeException.class, () -> run(command)).getMessage());

        assertTrue(message.contains(error) && !message.contains("hush"), message);
        assertTrue(run("show app.bad").contains("app.bad 1 present"));
    }

    @Test
    void events_of_chosen_topics_reach_the_other_member_in_order_and_do_not_return() throws InterruptedException {
        Selection selection = new Selection(Map.of("topics", "app/*"));
        EventTable a = new EventTable(CONSORT.group("a").nonBlocking(), selection);
        EventTable b = new EventTable(CONSORT.group("b").nonBlocking(), selection);
        BlockingQueue<String> atA = new LinkedBlockingQueue<>();
        BlockingQueue<Map<String, Object>> atB = new LinkedBlockingQueue<>();
        a.receive((topic, properties) -> atA.add(topic), atA::add);
        b.receive((topic, properties) -> atB.add(properties), atA::add);
        CONSORT.group("b").get(Database.class).watchProgress().join();

        a.send("other/topic", Map.of()).join();
        for (int n = 0; n < 100; n++) {
            var unused = a.send("app/order", Map.of("n", n, "socket", new Object()));
        }
        for (int n = 0; n < 100; n++) {
            Map<String, Object> event =
                    Optional.ofNullable(atB.poll(1, TimeUnit.MINUTES)).orElseThrow();
            assertEquals(n, event.get("n"));
            assertEquals(List.of(EventTable.MEMBER, EventTable.OMITTED, "n"), List.copyOf(event.keySet()));
            b.send("app/order", event).join();
        }
        b.send("app/last", Map.of()).join();

        assertEquals("app/last", atA.poll(1, TimeUnit.MINUTES));
    }
}
