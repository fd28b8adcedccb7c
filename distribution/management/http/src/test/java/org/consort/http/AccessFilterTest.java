package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.commands.Problem;
import org.consort.internal.ClientConnection.Owner;
import org.consort.internal.TokenFile;
import org.consort.spi.access.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which requests pass the access filter, and which configurations are accepted. */
class AccessFilterTest {

    private static final String TOKEN = "0123456789abcdef0123456789abcdef";
    private static final int PASSED = 0;

    /** A pseudo-header with which a test sets the path of the request. */
    private static final String PATH = ":path";

    @TempDir
    private Path folder;

    /** The users that the filter reports to the servlets. */
    private final List<String> users = new ArrayList<>();

    /** The audit log, which counts the requests that were denied access. */
    private final AuditLog audit = new AuditLog();

    /** Tells the filter whether the client runs as this node's user. */
    private ConnectionOwner owner = new ConnectionOwner(() -> Owner.OWN);

    /** The roles that the filter reports to the servlets. */
    private final List<String> roles = new ArrayList<>();

    /**
     * Sends a request with the given headers through the filter. Returns the response status, or {@link #PASSED} if the
     * filter admits the request.
     */
    private int ask(AccessFilter filter, String method, Map<String, String> headers) throws Exception {
        AtomicInteger status = new AtomicInteger(-1);
        InvocationHandler request = (proxy, asked, arguments) -> switch (asked.getName()) {
            case "getHeader" -> headers.get(String.valueOf(arguments[0]));
            case "getAttribute" -> owner;
            case "getMethod" -> method;
            case "getContentLengthLong" -> -1L;
            case "setAttribute" -> users.add(String.valueOf(arguments[1]));
            case "getRemoteAddr" -> "127.0.0.1";
            case "getRemoteUser" -> null;
            case "getRequestURI" -> headers.getOrDefault(PATH, "/v1/groups");
            default -> throw new UnsupportedOperationException(asked.getName());
        };
        InvocationHandler response = (proxy, asked, arguments) -> {
            if (asked.getName().equals("setStatus")) {
                status.set((int) arguments[0]);
            }
            return asked.getName().equals("getOutputStream") ? new Sink() : null;
        };
        filter.doFilter(
                as(HttpServletRequest.class, request), as(HttpServletResponse.class, response), (passed, answered) -> {
                    status.set(PASSED);
                    if (passed instanceof HttpServletRequestWrapper known) {
                        Role.labels().stream().filter(known::isUserInRole).forEach(roles::add);
                    }
                });
        return status.get();
    }

    private static <T> T as(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static final class Sink extends ServletOutputStream {
        @Override
        public void write(int one) {}

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setWriteListener(WriteListener listener) {}
    }

    private AccessFilter open(Map<String, Object> configuration) throws Exception {
        HttpSettings settings = HttpSettings.of(configuration);
        Path file = settings.credentials().isPresent()
                ? settings.credentials().get()
                : credentials("rw-------", "ann = " + TOKEN);
        return new AccessFilter(
                settings,
                TokenFile.read(file, "org.consort.http", error -> {}),
                audit,
                request -> {},
                request -> Optional.empty());
    }

    private Path credentials(String permissions, String line) throws Exception {
        Path file = folder.resolve("tokens");
        Files.deleteIfExists(file);
        Files.writeString(file, line);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void requests_with_a_foreign_origin_or_unknown_host_name_are_refused() throws Exception {
        AccessFilter filter = open(Map.of("names", "consort.example"));
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "127.0.0.1:7880")));
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "LocalHost")));
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "[::1]:7880")));
        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "consort.example")));
        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "localhost:1", "Origin", "http://localhost:1")));
        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "localhost", "Origin", "https://consort.example")));
        assertEquals(Problem.MISDIRECTED, ask(filter, "GET", Map.of("Host", "rebound.example")));
        assertEquals(Problem.MISDIRECTED, ask(filter, "GET", Map.of()));
        assertEquals(
                Problem.FORBIDDEN, ask(filter, "POST", Map.of("Host", "localhost:1", "Origin", "http://localhost:2")));
        assertEquals(Problem.FORBIDDEN, ask(filter, "POST", Map.of("Host", "localhost:1", "Origin", "null")));
        assertEquals(
                Problem.FORBIDDEN, ask(filter, "POST", Map.of("Host", "localhost:1", "Sec-Fetch-Site", "cross-site")));
    }

    @Test
    void another_user_gets_only_health_and_metrics_without_a_token() throws Exception {
        AccessFilter filter = open(Map.of());
        owner = new ConnectionOwner(() -> Owner.OTHER);

        for (String path : List.of("/v1/groups", "/", "/console/app.js", "/own-page", "/metrics/../v1/groups")) {
            assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", Map.of("Host", "localhost", PATH, path)), path);
        }
        assertEquals(
                Problem.UNAUTHORIZED, ask(filter, "PUT", Map.of("Host", "localhost", "Authorization", "Bearer x")));
        assertEquals(PASSED, ask(filter, "PUT", Map.of("Host", "localhost", "Authorization", "Bearer " + TOKEN)));
        for (String path : List.of("/metrics", "/health/ready")) {
            assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "localhost", PATH, path)), path);
        }
    }

    @Test
    void proxy_of_the_nodes_own_user_does_not_admit_its_clients() throws Exception {
        AccessFilter filter = open(Map.of());

        for (String header : List.of("X-Forwarded-For", "Forwarded")) {
            assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", Map.of("Host", "localhost", header, "any")), header);
        }
    }

    @Test
    void system_is_asked_once_for_each_connection_and_only_for_requests_without_a_token() throws Exception {
        AccessFilter filter = open(Map.of());
        AtomicInteger questions = new AtomicInteger();
        owner = new ConnectionOwner(() -> {
            questions.incrementAndGet();
            return Owner.OWN;
        });

        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "localhost", "Authorization", "Bearer " + TOKEN)));
        assertEquals(0, questions.get());
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "localhost")));
        assertEquals(PASSED, ask(filter, "PUT", Map.of("Host", "localhost")));
        assertEquals(1, questions.get());
    }

    @Test
    void failed_lookup_of_the_user_neither_admits_nor_denies_and_is_not_kept() throws Exception {
        AccessFilter filter = open(Map.of());
        owner = new ConnectionOwner(List.of(Owner.UNKNOWN, Owner.OWN).iterator()::next);

        assertEquals(Problem.UNAVAILABLE, ask(filter, "GET", Map.of("Host", "localhost")));
        assertEquals(0, audit.getAsLong());
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "localhost")));
    }

    @Test
    void with_credentials_configured_only_requests_with_a_valid_token_pass() throws Exception {
        Path file = credentials("rw-------", "# who\nconsole = " + TOKEN + "\n");
        AccessFilter filter = open(Map.of("host", "0.0.0.0", "credentials", file.toString()));
        String basic = Base64.getEncoder().encodeToString(("any:" + TOKEN).getBytes(StandardCharsets.UTF_8));

        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "here", "Authorization", "Bearer " + TOKEN)));
        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "here", "Authorization", "Basic " + basic)));
        for (String wrong : new String[] {"Bearer " + TOKEN + "0", "Bearer", "", "Basic ?", "Digest " + TOKEN}) {
            assertEquals(
                    Problem.UNAUTHORIZED, ask(filter, "GET", Map.of("Host", "here", "Authorization", wrong)), wrong);
        }
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", Map.of("Host", "here")));
        assertEquals(6, audit.getAsLong());
    }

    @Test
    void change_to_the_token_file_applies_to_the_next_request() throws Exception {
        Path file = credentials("rw-------", "ann = " + TOKEN);
        AccessFilter filter = open(Map.of("credentials", file.toString()));
        Map<String, String> old = Map.of("Host", "here", "Authorization", "Bearer " + TOKEN);
        Map<String, String> next = Map.of("Host", "here", "Authorization", "Bearer new" + TOKEN);
        assertEquals(PASSED, ask(filter, "GET", old));

        credentials("rw-r--r--", "ann = new" + TOKEN);
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", old));
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", next));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", old));
        assertEquals(PASSED, ask(filter, "GET", next));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", next));
        Files.delete(file);
        assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", next));
    }

    @Test
    void empty_credentials_setting_is_refused_instead_of_disabling_authentication() {
        assertRefused("'credentials' is empty", Map.of("credentials", " "));
    }

    @Test
    void a_token_has_the_rights_of_its_role() throws Exception {
        Map<String, String> shown = Map.of("Host", "localhost", "Authorization", "Bearer " + TOKEN);
        for (String role : new String[] {"", ":operate", ": write", ":read"}) {
            Path file = credentials("rw-------", "ann" + role + " = " + TOKEN);
            AccessFilter filter = open(Map.of("credentials", file.toString()));

            assertEquals(role.equals(":read") ? Problem.FORBIDDEN : PASSED, ask(filter, "POST", shown), role);
            roles.clear();
            assertEquals(PASSED, ask(filter, "GET", shown));
            assertEquals(
                    Role.labels()
                            .subList(
                                    0,
                                    role.isEmpty()
                                            ? 3
                                            : 1
                                                    + Role.labels()
                                                            .indexOf(role.substring(1)
                                                                    .trim())),
                    roles);
        }
        assertEquals(Collections.nCopies(8, "ann"), users);

        Path misspelt = credentials("rw-------", "ann:raed = " + TOKEN);
        assertSays(
                "[read, write, operate]",
                assertThrows(
                        IllegalArgumentException.class,
                        () -> TokenFile.read(misspelt, "org.consort.http", error -> {})));
    }

    @Test
    void token_identifies_the_user_even_when_no_credentials_are_required() throws Exception {
        AccessFilter filter = open(Map.of());

        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "localhost")));
        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "localhost", "Authorization", "Bearer x")));
        assertEquals(List.of(), users);
        assertEquals(PASSED, ask(filter, "POST", Map.of("Host", "localhost", "Authorization", "Bearer " + TOKEN)));
        assertEquals(List.of("ann"), users);
    }

    @Test
    void only_exact_health_probe_paths_skip_the_token_and_host_checks() throws Exception {
        Path file = credentials("rw-------", "console = " + TOKEN);
        AccessFilter filter = open(Map.of("host", "0.0.0.0", "credentials", file.toString()));

        assertEquals(PASSED, ask(filter, "GET", Map.of("Host", "10.0.0.7", PATH, "/health/ready")));
        for (String path : new String[] {"/health/live/", "/health/ready/../../v1/groups", "/health", "/metrics"}) {
            assertEquals(Problem.UNAUTHORIZED, ask(filter, "GET", Map.of("Host", "10.0.0.7", PATH, path)), path);
        }
    }

    @Test
    void listening_on_a_non_loopback_address_requires_credentials() throws Exception {
        assertRefused("Set 'credentials'", Map.of("host", "0.0.0.0"));
        assertEquals(Optional.empty(), HttpSettings.of(Map.of("host", "::1")).credentials());
    }

    @Test
    void world_readable_token_file_and_short_token_are_refused() throws Exception {
        Path open = credentials("rw-r--r--", "a = " + TOKEN);
        assertSays(
                "chmod 600",
                assertThrows(
                        IllegalArgumentException.class, () -> TokenFile.read(open, "org.consort.http", error -> {})));
        Path brief = credentials("rw-------", "a = 1234");
        assertSays(
                "openssl rand",
                assertThrows(
                        IllegalArgumentException.class, () -> TokenFile.read(brief, "org.consort.http", error -> {})));
    }

    @Test
    void unknown_or_invalid_setting_is_refused_with_a_hint() {
        assertRefused("'port'", Map.of("prot", "1"));
        assertRefused("whole number", Map.of("port", "many"));
    }

    private static void assertRefused(String part, Map<String, Object> configuration) {
        assertSays(part, assertThrows(IllegalArgumentException.class, () -> HttpSettings.of(configuration)));
    }

    private static void assertSays(String part, Exception refusal) {
        assertTrue(String.valueOf(refusal.getMessage()).contains(part), refusal.getMessage());
    }
}
