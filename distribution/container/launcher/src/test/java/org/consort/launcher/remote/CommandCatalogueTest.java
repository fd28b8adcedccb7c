package org.consort.launcher.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.launcher.client.JsonText;
import org.junit.jupiter.api.Test;

/** Each command sends a valid request according to the contract of the HTTP API. */
class CommandCatalogueTest {

    private static final Path CONTRACT = Path.of("../../../docs/openapi.yaml");
    private static final Pattern PARAMETER = Pattern.compile("[?&](\\w+)=");

    private final JsonNode contract = read();

    private static JsonNode read() {
        try {
            return new YAMLMapper().readTree(CONTRACT.toFile());
        } catch (IOException e) {
            throw new AssertionError(CONTRACT + " does not read", e);
        }
    }

    private JsonNode follow(JsonNode node) {
        return node.has("$ref") ? contract.at(node.get("$ref").asText().substring(1)) : node;
    }

    private JsonNode path(Command command) {
        String path = command.request()
                .replaceFirst("^\\S+ ", "")
                .replaceFirst("\\?.*", "")
                .toLowerCase(Locale.ROOT);
        return contract.path("paths").path(path);
    }

    private JsonNode operation(Command command) {
        return path(command).path(command.method().toLowerCase(Locale.ROOT));
    }

    private TreeSet<String> parameters(Command command) {
        TreeSet<String> known = new TreeSet<>();
        for (JsonNode place : List.of(path(command), operation(command))) {
            place.path("parameters")
                    .forEach(each -> known.add(follow(each).path("name").asText()));
        }
        return known;
    }

    @Test
    void each_path_and_method_is_in_the_contract() {
        List<String> strange = CommandCatalogue.ALL.stream()
                .filter(command -> operation(command).isMissingNode())
                .map(Command::request)
                .toList();

        assertTrue(CommandCatalogue.ALL.size() > 20);
        assertEquals(List.of(), strange);
    }

    @Test
    void each_parameter_and_field_is_in_the_contract() {
        List<String> strange = new ArrayList<>();
        for (Command command : CommandCatalogue.ALL) {
            String operation = operation(command).toString();
            TreeSet<String> known = parameters(command);
            for (Matcher name = PARAMETER.matcher(command.request()); name.find(); ) {
                if (!known.contains(name.group(1))) {
                    strange.add(command.usage() + " sends " + name.group(1));
                }
            }
            if (command.body().startsWith("{")) {
                JsonNode schema = follow(operation(command)
                        .at("/requestBody/content")
                        .path("application/json")
                        .path("schema"));
                for (Object field : ((java.util.Map<?, ?>) JsonText.read(command.body())).keySet()) {
                    if (!schema.path("properties").has(field.toString())) {
                        strange.add(command.usage() + " sends " + field + ", and not what " + operation + " wants");
                    }
                }
            }
        }

        assertEquals(List.of(), strange);
    }

    @Test
    void whatever_a_request_needs_has_a_word_in_the_usage() {
        List<String> strange = new ArrayList<>();
        for (Command command : CommandCatalogue.ALL) {
            Matcher word = Pattern.compile("[{\"#]((?:--)?[a-z]+|[A-Z]+(?:=VALUE)?)[}\"](?!:)")
                    .matcher(command.request() + command.body());
            while (word.find()) {
                if (!command.usage().contains(word.group(1)) && !word.group(1).equals("GROUP")) {
                    strange.add(command.usage() + " has no " + word.group(1));
                }
            }
        }

        assertEquals(List.of(), strange);
    }
}
