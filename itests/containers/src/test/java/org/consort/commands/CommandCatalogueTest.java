package org.consort.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each command is consistent with its HTTP route. {@code OpenApiTest} compares the routes with the contract
 * of the HTTP API.
 */
class CommandCatalogueTest {

    private final Extensions installed = installed();

    /**
     * Loads all extensions, including the add-ons. This test needs the add-ons, which is why it is not in the commands
     * module.
     */
    private static Extensions installed() {
        NodeServices node = new NodeServices();
        ServiceLoader.load(Extension.class).forEach(node::addExtension);
        assertEquals(List.of(), node.extensions().refusals());
        return node.extensions();
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void route_of_each_command_accepts_all_its_query_parameters_and_body_fields() {
        for (Command command : installed.commands().all()) {
            assertTrue(
                    command.route(installed.routes()).query().containsAll(find("[?&](\\w+)=", command.request)),
                    command.usage());
            assertTrue(
                    !command.body.startsWith("{")
                            || command.route(installed.routes())
                                    .fields()
                                    .containsAll(Json.parse(command.body).keySet()),
                    command.usage());
        }
    }

    @Test
    void request_template_uses_exactly_the_operands_and_options_in_the_usage_text() {
        for (Command command : installed.commands().all()) {
            String name = "(--[a-z-]+|\\b[A-Z][A-Z=]+)";
            Set<String> used = new TreeSet<>(find(name, command.request.split(" ", 2)[1] + command.body));
            Set<String> declared = new TreeSet<>(find(name, command.usage().replaceAll(" [^ \\[]+]", "]")));
            // These operands and options are evaluated by code instead of being substituted into the request.
            Stream.of(used, declared)
                    .forEach(names ->
                            names.removeAll(Set.of("GROUP", "LINE", "FILE", "--repository", "--force", "--input")));
            if (!command.name().equals("job fetch")) {
                assertEquals(declared, used, command.usage());
            }
        }
    }

    @Test
    void example_arguments_of_each_command_are_parsed_without_an_error() {
        installed.commands().all().stream()
                .filter(command -> !command.example.isEmpty())
                .forEach(command -> new CommandRunner(
                        installed.commands(), find("('[^']*'|\\S+)", command.name() + " " + command.example), ""));
    }
}
