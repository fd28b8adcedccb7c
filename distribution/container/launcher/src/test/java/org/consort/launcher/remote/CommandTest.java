package org.consort.launcher.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How the words of a command line are turned into a request. */
class CommandTest {

    @Test
    void a_word_that_may_be_left_out_is_the_first_to_miss() {
        Command submit = find("submit");

        assertEquals(Map.of("TEXT", "hello"), submit.bind(List.of("hello")));
        assertEquals(Map.of("GROUP", "main", "TEXT", "hello"), submit.bind(List.of("main", "hello")));
        assertThrows(IllegalArgumentException.class, () -> submit.bind(List.of()));
        assertThrows(IllegalArgumentException.class, () -> submit.bind(List.of("main", "hello", "world")));
    }

    @Test
    void what_is_sent_is_escaped_and_what_was_not_said_is_left_out() {
        Map<String, Object> bound = new LinkedHashMap<>(find("db scan").bind(List.of("stock", "a&b=c/ d")));
        bound.put("GROUP", "main");

        assertEquals(
                "/v1/groups/main/tables/stock/rows?prefix=a%26b%3Dc%2F%20d",
                find("db scan").path(bound));
        assertEquals("/v1/groups/main/jobs?finished=true", find("job history").path(Map.of("GROUP", "main")));
    }

    @Test
    void a_feature_is_named_by_its_artifact_id_and_not_by_its_file_or_id() {
        Command show = find("feature show");

        assertEquals(
                "/v1/groups/main/features/my-shop.v2", show.path(Map.of("GROUP", "main", "FEATURE", "my-shop.v2")));
        for (String wrong : List.of("target/shop.json", "com.example:shop:1")) {
            assertTrue(assertThrows(IllegalArgumentException.class, () -> show.path(Map.of("FEATURE", wrong)))
                    .getMessage()
                    .startsWith("'" + wrong + "' is not the name of a feature"));
        }
    }

    @Test
    void settings_are_told_from_other_words_and_numbers_from_texts() throws IOException {
        Command set = find("stack set");
        Map<String, Object> bound = set.bind(List.of("main", "ring", "ring.resilience=2"));

        assertEquals("{\"protocol\":\"ring\",\"settings\":{\"ring.resilience\":\"2\"}}", body(set, bound));
        Command take = find("lock take");
        Map<String, Object> lock = new LinkedHashMap<>(take.bind(List.of("stock")));
        lock.put("--lease", "500");
        assertEquals("{\"scopes\":[{\"table\":\"stock\"}],\"leaseMillis\":500}", body(take, lock));
        lock.put("--lease", "soon");
        assertTrue(assertThrows(IllegalArgumentException.class, () -> body(take, lock))
                .getMessage()
                .contains("'soon'"));
    }

    @Test
    void a_proposal_is_a_number_or_one_with_a_name() throws IOException {
        Command propose = find("agree propose");

        assertEquals("{\"value\":0.5}", body(propose, propose.bind(List.of("load", "0.5"))));
        assertEquals("{\"value\":{\"a\":3}}", body(propose, propose.bind(List.of("seen", "a=3"))));
    }

    @Test
    void what_a_job_wrote_keeps_its_lines() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("= text|base64")
                .print(
                        "{\"totalBytes\":9,\"text\":\"one\\n\\ttwo\\u001b[2J\\n\"}",
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("one", "    two.[2J"),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }

    @Test
    void what_others_wrote_does_not_steer_the_terminal() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("rows: key value=text|base64")
                .print(
                        "{\"rows\":[{\"key\":\"k\",\"text\":\"\\u001b[2J\\nx\"},{\"key\":\"l\",\"base64\":\"AA==\"}]}",
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("KEY  VALUE", "k    .[2J.x", "l    AA=="),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }

    private static String body(Command command, Map<String, Object> bound) throws IOException {
        return new String(new RequestBody(bound).of(command).orElseThrow(), StandardCharsets.UTF_8);
    }

    private static Command find(String verbs) {
        return CommandCatalogue.ALL.stream()
                .filter(command -> String.join(" ", command.verbs()).equals(verbs))
                .findFirst()
                .orElseThrow();
    }
}
