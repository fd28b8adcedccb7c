package org.consort.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Health;
import org.consort.spi.access.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which extensions a node accepts and which it refuses. */
class ExtensionsTest {

    private final NodeServices node = new NodeServices();
    private final LocalEndpoint endpoint = new LocalEndpoint(node, () -> false);

    private record Offer(String name, List<Command> commands, List<Route> routes) implements Extension {}

    /**
     * Returns an extension with one route and one command for that route. The route responds with the extension's name.
     */
    private static Offer offer(String name, String verb, String path) {
        return new Offer(
                name,
                List.of(new Command(verb, "A test", "GET " + path).prints("= from")),
                List.of(Route.of("GET", path, request -> ApiResponse.of(Map.of("from", name)))));
    }

    private String run(CommandCatalogue catalogue, String verb) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new CommandRunner(catalogue, List.of(verb), "")
                .run(endpoint, Path.of(""), new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).strip();
    }

    @Test
    void command_and_route_exist_only_while_their_extension_is_registered() throws IOException {
        Extension extension = offer("one", "greet", "/v1/greeting");

        node.addExtension(extension);

        assertEquals("one", run(node.extensions().commands(), "greet"));
        assertEquals("one", run(CommandCatalogue.at(endpoint), "greet"));

        node.removeExtension(extension);

        assertFalse(node.extensions().commands().verbs().contains("greet"));
        assertEquals(Map.of(), endpoint.get("/v1/greeting"));
    }

    @Test
    void command_with_its_own_client_side_code_is_not_listed_to_remote_clients() throws IOException {
        Offer extension = offer("one", "greet", "/v1/greeting");
        extension.commands().get(0).before(arguments -> {});

        node.addExtension(extension);

        assertTrue(node.extensions().commands().verbs().contains("greet"));
        assertFalse(CommandCatalogue.at(endpoint).verbs().contains("greet"));
    }

    @Test
    void route_requires_the_operator_role_by_default() {
        assertEquals(
                Role.OPERATE,
                offer("one", "greet", "/v1/greeting").routes().get(0).role());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            one | other  | /v1/other               | its name 'one' belongs to extension 'one'
            Two | other  | /v1/other               | only lower-case letters
            two | greet  | /v1/other               | its command 'greet' belongs to extension 'one'
            two | stack  | /v1/other               | its command 'stack' belongs to the core
            two | status | /v1/other               | its command 'status' belongs to the core
            two | other  | /v1/greeting            | overlaps GET /v1/greeting of extension 'one'
            two | other  | /v1/groups/{name}/view  | overlaps GET /v1/groups/{group}/view of the core
            two | other  | /v1/groups/main         | overlaps GET /v1/groups/{group} of the core
            two | other  | /v1/{anything}          | of the core
            two | other  | /v1/server              | overlaps GET /v1/server of the core
            two | other  | /health/ready           | a path that begins with /v1/
            """)
    void conflicting_or_invalid_extension_is_refused_completely(String name, String verb, String path, String reason) {
        node.addExtension(offer("one", "greet", "/v1/greeting"));
        int routes = node.extensions().routes().all().size();
        int commands = node.extensions().commands().all().size();

        node.addExtension(offer(name, verb, path));
        node.setServerRoutes(offer("server", "unused", "/v1/server").routes());

        assertEquals(1, node.extensions().refusals().size());
        assertTrue(
                node.extensions().refusals().get(0).message().contains(reason),
                node.extensions().refusals()::toString);
        assertEquals(routes, node.extensions().routes().all().size());
        assertEquals(commands, node.extensions().commands().all().size());
        assertEquals("one", run(node.extensions().commands(), "greet"));
    }

    @Test
    void extension_that_throws_is_refused_without_affecting_other_extensions() throws IOException {
        node.addExtension(new Offer(null, List.of(), List.of()));
        node.addExtension(new Extension() {
            @Override
            public String name() {
                return "broken";
            }

            @Override
            public Optional<URL> consoleScript() {
                throw new NoClassDefFoundError("com/example/Gone");
            }
        });
        node.addExtension(offer("one", "greet", "/v1/greeting"));

        List<String> refusals = node.extensions().refusals().stream()
                .map(Health.Problem::message)
                .toList();
        assertTrue(refusals.get(0).contains("its name is null"), refusals::toString);
        assertTrue(refusals.get(1).contains("com/example/Gone"), refusals::toString);
        assertEquals("one", run(CommandCatalogue.at(endpoint), "greet"));
    }

    @Test
    void a_command_without_a_route_is_refused() {
        node.addExtension(new Offer("one", offer("one", "greet", "/v1/greeting").commands(), List.of()));

        assertTrue(node.extensions().refusals().get(0).message().contains("its command 'greet' has no route"));
    }

    @Test
    void refused_extension_is_accepted_once_the_conflicting_extension_is_removed() {
        Extension first = offer("one", "greet", "/v1/greeting");
        node.addExtension(first);
        node.addExtension(offer("two", "greet", "/v1/greeting"));

        node.removeExtension(first);

        assertEquals(List.of(), node.extensions().refusals());
        assertEquals("two", run(node.extensions().commands(), "greet"));
    }
}
