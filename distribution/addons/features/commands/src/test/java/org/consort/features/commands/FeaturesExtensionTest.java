package org.consort.features.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandRunner;
import org.consort.commands.Endpoint;
import org.consort.commands.InventoryList;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeaturesExtensionTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(1);

    private static String request(String line) {
        List<String> sent = new ArrayList<>();
        Endpoint node = (request, out) -> {
            sent.add(
                    0, request.target() + " " + new String(request.body().orElse(new byte[0]), StandardCharsets.UTF_8));
            out.write("{\"groups\":[{\"name\":\"g\"}]}".getBytes(StandardCharsets.UTF_8));
            return Endpoint.OK;
        };
        new CommandRunner(
                        CommandCatalogue.onClassPath(),
                        Stream.of(line.split(" "))
                                .map(word -> word.replace('_', ' '))
                                .toList(),
                        "")
                .run(node, Path.of(""), new PrintStream(OutputStream.nullOutputStream()));
        return sent.get(0).replace("/v1/groups/", "").strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feature show my-shop.v2 | g/features/my-shop.v2
            """)
    void command_line_is_translated_into_an_http_request(String line, String expected) {
        assertEquals(expected, request(line));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feature show target/shop.json | is not the name of a feature
        feature remove com.example:shop:1 | is not the name of a feature
            """)
    void invalid_feature_names_are_rejected_with_an_explanation(String line, String expected) {
        CommandException failure = assertThrows(CommandException.class, () -> request(line));

        assertTrue(failure.toString().contains(expected), failure::toString);
    }

    @Test
    void listing_features_fails_with_advice_if_the_group_lacks_the_features_model() {
        Group group = CONSORT.group("a");
        InventoryList list = new FeaturesExtension().lists().get(0);

        assertEquals(
                "this list needs the model 'features', which group " + group.name()
                        + " does not have. To add it, see docs/guide/extending.md",
                assertThrows(IllegalArgumentException.class, () -> list.items().apply(group))
                        .getMessage());
    }
}
