package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.commands.ApiResponse;
import org.consort.commands.Extension;
import org.consort.commands.NodeServices;
import org.consort.commands.Problem;
import org.consort.commands.Routes;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.internal.Utf8;
import org.consort.internal.osgi.OpenGroup;
import org.consort.junit.ConsortExtension;
import org.consort.monitoring.Inventory;
import org.consort.spi.access.Role;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests every operation of {@code docs/openapi.yaml} with every kind of client, and with every kind of table that the
 * operation can name.
 */
class AccessMatrixTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(1)
            .settings(settings -> settings.protocol("quorum").with("quorum.storage", "durable"));

    /**
     * The kinds of client, ordered from least to most privileged. The anonymous client has no token and connects from
     * the loopback address.
     */
    private enum Client {
        READ,
        WRITE,
        ANONYMOUS,
        OPERATE
    }

    /**
     * The access rules. Each line names the least privileged client that is admitted, followed by a request. For
     * "reads" and "writes", that client depends on the table. A request may fail for other reasons after its client was
     * admitted.
     */
    private static final String RULES = """
            READ      GET /v1/health
            READ      GET /v1/modules
            READ      GET /v1/extensions
            READ      GET /v1/groups
            READ      GET ~
            READ      GET ~/view
            READ      GET ~/members
            READ      GET ~/statistics
            READ      GET ~/pulse
            READ      GET ~/pulse/latest
            READ      GET ~/history
            READ      GET ~/voters
            OPERATE   POST ~/voters {"add":["nobody"]}
            READ      GET ~/versions
            OPERATE   POST ~/versions/raise
            READ      GET ~/security
            READ      GET ~/stack
            ANONYMOUS PUT ~/stack {"protocol":"none","settings":{"storage":"durable"}}
            OPERATE   PUT ~/stack {"protocol":"none","settings":{"storage":"durable"},"transport":"other"}
            OPERATE   PUT ~/stack {"protocol":"none","settings":{"storage":"memory"}}
            WRITE     POST ~/messages
            WRITE     GET ~/events
            WRITE     GET ~/deliveries
            WRITE     GET ~/memory
            WRITE     GET ~/memory/{region}
            WRITE     PUT ~/memory/{region}
            WRITE     POST ~/memory/{region}/put
            WRITE     POST ~/memory/{region}/cas
            WRITE     POST ~/memory/{region}/add
            WRITE     GET ~/tables
            writes    PUT ~/tables/{table} {"quotaBytes":1}
            reads     GET ~/tables/{table}/rows
            reads     GET ~/tables/{table}/rows?read=local
            reads     GET ~/tables/{table}/row?key=k
            writes    PUT ~/tables/{table}/row?key=k
            writes    PUT ~/tables/{table}/row?key=k&revision=0
            writes    DELETE ~/tables/{table}/row?key=k
            writes    POST ~/transactions {"steps":[{"do":"get","table":"t","key":"k"},{"do":"delete","table":"{table}","key":"k"}]}
            writes    POST ~/transactions {"steps":[{"do":"get","table":"t","key":"k"}],"lock":{lock},"token":"{token}","unlock":true}
            WRITE     GET ~/inventory/{list}
            WRITE     GET ~/locks
            writes    POST ~/locks {"scopes":[{"table":"t","key":"l"},{"table":"{table}","key":"m"}],"waitMillis":0}
            writes    PUT ~/locks/{lock}?token={token}
            writes    DELETE ~/locks/{lock}?token={token}
            WRITE     GET ~/services
            WRITE     GET ~/services/{service}
            WRITE     POST ~/services/{service}/{method}
            READ      GET ~/changes
            ANONYMOUS POST ~/changes
            WRITE     GET ~/agreements
            WRITE     GET ~/agreements/{agreement}
            WRITE     PUT ~/agreements/{agreement}
            WRITE     DELETE ~/agreements/{agreement}
            WRITE     POST ~/agreements/{agreement}/propose
            WRITE     POST ~/agreements/{agreement}/freeze
            """;

    /** The access rules for the routes of the add-ons, in the same format. */
    private static final String ADDON_RULES = """
            READ      GET ~/configurations
            OPERATE   GET ~/configurations/{pid}
            OPERATE   GET ~/configurations/{pid}/versions
            OPERATE   POST ~/configurations/{pid}
            OPERATE   POST ~/configurations/{pid}/rollback
            OPERATE   DELETE ~/configurations/{pid}
            READ      GET ~/standby
            OPERATE   POST ~/standby/{service}/move
            OPERATE   GET ~/jobs
            OPERATE   POST ~/jobs {"command":["true"]}
            OPERATE   GET ~/jobs/{job}
            OPERATE   GET ~/jobs/{job}/output
            OPERATE   GET ~/jobs/{job}/archives/{sha256}
            OPERATE   GET ~/job-input
            OPERATE   POST ~/job-input
            OPERATE   POST ~/jobs/{job}/cancel
            READ      GET ~/features
            READ      GET ~/features/{feature}
            READ      GET ~/deployments
            OPERATE   POST ~/features
            OPERATE   DELETE ~/features/{feature}
            """;

    private static final List<String> SECRET =
            List.of("scheduler.jobs", "etcd.auth", "with-etcd-users", "osgi.config", "osgi.events");
    private static final List<String> TABLES = Stream.concat(
                    Stream.of("t", "objects.leaders", "map.shedlock"), SECRET.stream())
            .toList();
    private static final HttpSettings.Bounds BOUNDS = HttpSettings.of(Map.of()).bounds();
    private static final NodeServices NODE = new NodeServices();

    private record Rule(String weakest, String method, String target, String body) {

        static Rule of(String line) {
            String[] words = line.replace("~", "/v1/groups/{group}").split(" +", 4);
            return new Rule(words[0], words[1], words[2], words.length > 3 ? words[3] : "");
        }

        boolean admits(Client client, String table) {
            Client least = switch (weakest) {
                case "reads" -> SECRET.contains(table) ? Client.OPERATE : Client.WRITE;
                case "writes" -> table.equals("t") ? Client.WRITE : Client.OPERATE;
                default -> Client.valueOf(weakest);
            };
            return client.compareTo(least) >= 0;
        }
    }

    static Stream<Rule> rules() {
        return (OpenApiTest.HAS_ADDONS ? RULES + ADDON_RULES : RULES).lines().map(Rule::of);
    }

    private static Database database() {
        return CONSORT.group("a").get(Database.class);
    }

    @BeforeAll
    static void create_tables() {
        TABLES.forEach(table -> database().create(table).join());
        database().put("etcd.auth", Key.of("with-etcd-users"), new byte[0]).join();
        ServiceLoader.load(Extension.class).forEach(NODE::addExtension);
        NODE.addGroup(new OpenGroup(CONSORT.group("a")));
    }

    @Test
    void every_openapi_operation_has_an_access_rule() throws IOException {
        Set<String> operations = new TreeSet<>();
        new YAMLMapper()
                .readTree(Path.of("../../../docs/openapi.yaml").toFile())
                .get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(
                                method -> operations.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        operations.removeIf(operation -> operation.startsWith("PARAMETERS"));

        assertEquals(
                operations,
                (RULES + ADDON_RULES)
                        .lines()
                        .map(Rule::of)
                        .map(rule -> rule.method() + " " + rule.target().replaceFirst("\\?.*", ""))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void exactly_the_clients_with_enough_rights_are_admitted(Rule rule) throws InterruptedException {
        // Each lock costs two writes to the disk.
        boolean needsLock = rule.toString().contains("{lock}");
        for (String table : TABLES) {
            for (Client client : Client.values()) {
                LockHandle lock = needsLock
                        ? database()
                                .lock(LockRequest.shared(table, Key.of("held")))
                                .join()
                        : new LockHandle(1, Receipt.NONE);
                long revision = database().revision();
                int status = send(client, rule, table, lock).status();
                boolean isUntouched = (!needsLock
                                || Outcome.of(database().unlock(lock)).join().isDone())
                        && database().revision() == revision;

                String what = client + " gets " + status + " with table " + table;
                assertEquals(
                        rule.admits(client, table),
                        status != Problem.UNAUTHORIZED && status != Problem.FORBIDDEN,
                        what);
                assertTrue(isUntouched || rule.admits(client, table), what);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST ~/stack/force",
                "GET ~/settings",
                "DELETE ~/tables/t",
                "DELETE ~/memory/m",
                "DELETE ~/services/s"
            })
    void local_only_routes_refuse_every_http_client(String request) throws InterruptedException {
        for (Client client : Client.values()) {
            assertEquals(
                    Problem.FORBIDDEN,
                    send(client, Rule.of("NOBODY " + request), "", new LockHandle(1, Receipt.NONE))
                            .status());
        }
    }

    @Test
    void read_role_cannot_list_application_data_in_the_inventory() throws InterruptedException {
        List<String> lists = new ArrayList<>(Inventory.LISTS);
        NODE.extensions().lists().forEach(list -> lists.add(list.name()));
        for (String list : lists) {
            ApiResponse response =
                    send(Client.READ, Rule.of("READ GET ~/inventory/" + list), "", new LockHandle(1, Receipt.NONE));
            int expected = switch (list) {
                case "voters", "standby" -> 200;
                // The client is admitted, but this group lacks the model.
                case "features" -> 400;
                default -> Problem.FORBIDDEN;
            };
            assertEquals(expected, response.status(), list);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "inventory/locks"})
    void lock_list_shows_keys_of_secret_tables_only_to_operators(String path) throws InterruptedException {
        LockHandle lock = database()
                .lock(LockRequest.shared("with-etcd-users", Key.of("hidden")))
                .join();
        Rule list = Rule.of("WRITE GET ~/" + path);

        assertFalse(send(Client.WRITE, list, "", lock).toString().contains("hidden"));
        assertTrue(send(Client.OPERATE, list, "", lock).toString().contains("hidden"));
    }

    @Test
    void operator_sees_and_releases_a_delayed_lock() throws InterruptedException {
        LockHandle lock =
                database().lock(LockRequest.exclusive("t", Key.of("lost"))).join();
        ExtendedDatabase.of(database()).forfeit(lock).join();

        String list =
                send(Client.OPERATE, Rule.of("WRITE GET ~/locks"), "", lock).toString();
        send(Client.OPERATE, Rule.of("WRITE DELETE ~/locks/{lock}?token={token}"), "", lock);

        assertTrue(list.contains("when a releases it, or in "), list);
        assertTrue(database().lockInfo(lock.lock()).join().isEmpty());
    }

    @Test
    void writer_adds_to_the_decimal_text_that_it_has_put() throws InterruptedException {
        String steps = """
                {"steps":[{"do":"put","table":"t","key":"n","text":"20270109"},{"do":"add","table":"t","key":"n","delta":1}]}""";

        send(Client.WRITE, Rule.of("WRITE POST ~/transactions " + steps), "", new LockHandle(1, Receipt.NONE));

        assertEquals("20270110", database().get("t", Key.of("n")).orElseThrow().text());
    }

    private static ApiResponse send(Client client, Rule rule, String table, LockHandle lock)
            throws InterruptedException {
        UnaryOperator<String> fill = text -> text.replace("{table}", table)
                .replace("{lock}", String.valueOf(lock.lock()))
                .replace("{token}", lock.token().toString())
                .replaceAll("\\{\\w+}", "test");
        URI target = URI.create(fill.apply(rule.target()));
        Object request = Proxy.newProxyInstance(
                AccessMatrixTest.class.getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "getMethod" -> rule.method();
                    case "getQueryString" -> target.getRawQuery();
                    case "getRemoteUser" -> client == Client.ANONYMOUS ? null : "someone";
                    case "isUserInRole" ->
                        Role.valueOf(client.name())
                                .includes(Role.of((String) arguments[0]).orElseThrow());
                    // Make the request look proxied, so that the client does not count as the user who runs this
                    // process.
                    case "getHeader" -> arguments[0].equals("X-Forwarded-For") ? "127.0.0.1" : null;
                    case "getAttribute", "setAttribute" -> null;
                    default -> throw new AssertionError(method);
                });
        ApiServlet server = new ApiServlet(NODE, BOUNDS, new AuditLog());
        Routes.Found found = server.routes().find(rule.method(), target.getPath());
        try {
            return found.route()
                    .handler()
                    .response(server.check((HttpServletRequest) request, found, Utf8.encode(fill.apply(rule.body()))));
        } catch (RuntimeException e) {
            return Problem.of(e).response();
        }
    }
}
