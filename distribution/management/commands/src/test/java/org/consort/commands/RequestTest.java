package org.consort.commands;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors in a request are reported with the name of the invalid part and the closest valid name. */
class RequestTest {

    private final Routes routes = Routes.CORE;

    private static Map<String, Object> json(String text) {
        return Json.readObject(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertContains(String part, org.junit.jupiter.api.function.Executable request) {
        Problem problem = assertThrows(Problem.class, request);
        assertTrue(String.valueOf(problem.getMessage()).contains(part), problem.getMessage());
    }

    @Test
    void route_lookup_returns_the_values_of_path_variables() {
        Routes.Found found = routes.find("GET", "/v1/groups/orders/view");
        assertEquals("/v1/groups/{group}/view", found.route().path());
        assertEquals(Map.of("group", "orders"), found.variables());
        assertEquals(found, routes.find("HEAD", "/v1/groups/orders/view"));
    }

    @Test
    void unknown_path_or_method_error_suggests_a_valid_alternative() {
        assertContains("closest match: /v1/groups", () -> routes.find("GET", "/v1/group"));
        assertContains("supports GET, not DELETE", () -> routes.find("DELETE", "/v1/groups"));
        assertContains("no resource at", () -> routes.find("GET", "/v1/groups//view"));
    }

    @Test
    void query_parameter_is_decoded_to_arbitrary_bytes() {
        Query query = new Query("key=a%00%fF+b&read=local", List.of("key", "read"));
        assertArrayEquals(
                new byte[] {'a', 0, (byte) 0xff, ' ', 'b'}, query.bytes("key").orElseThrow());
        assertEquals("local", query.text("read").orElseThrow());
    }

    @Test
    void invalid_query_parameters_are_rejected_with_an_explanation() {
        assertContains("closest match: 'limit'", () -> new Query("limt=1", List.of("from", "limit")));
        assertContains("is given more than once", () -> new Query("a=1&a=2", List.of("a")));
        assertContains("must be an integer", () -> new Query("a=x", List.of("a")).number("a"));
        assertContains("hexadecimal", () -> new Query("a=%2", List.of("a")));
        assertContains("hexadecimal", () -> new Query("a=%+2", List.of("a")));
    }

    @Test
    void invalid_json_fields_are_rejected_with_an_explanation() {
        assertContains(
                "closest match: 'text'", () -> new JsonFields("", json("{\"txet\":1}"), List.of("text", "base64")));
        assertContains(
                "'text' must be a string",
                () -> new JsonFields("", json("{\"text\":1}"), List.of("text")).text("text"));
        assertContains("is missing", () -> new JsonFields("", json("{}"), List.of("text")).text("text"));
        assertContains(
                "'steps[1].d'",
                () -> new JsonFields("", json("{\"steps\":[{},{\"d\":1}]}"), List.of("steps"))
                        .objects("steps", List.of("do")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "1",
                "{",
                "{\"a\":}",
                "{\"a\":1}}",
                "{\"a\":1,\"a\":2}",
                "{\"a\":null}",
                "{\"a\":99999999999999999999}",
                "{\"a\":[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]}",
                "\u0000",
                "{'a':1}"
            })
    void body_that_is_not_a_valid_json_object_is_rejected(String text) {
        assertContains("", () -> json(text));
    }

    @Test
    void json_values_round_trip_and_nan_is_written_as_a_string() {
        Map<String, Object> value =
                Map.of("a", List.of(1L, "\u00e4\"\n", true, Map.of()), "b", 1.5, "c", Long.MIN_VALUE);
        assertEquals(value, Json.readObject(Json.write(value)));
        assertEquals("{\"a\":\"NaN\"}", new String(Json.write(Map.of("a", Double.NaN)), StandardCharsets.UTF_8));
    }
}
