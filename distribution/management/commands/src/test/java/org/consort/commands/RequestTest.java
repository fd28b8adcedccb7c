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

/** Errors in a request are reported with the name of the invalid part and the closest match name. */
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
    void a_path_is_found_with_what_its_braces_stand_for() {
        Routes.Found found = routes.find("GET", "/v1/groups/orders/view");
        assertEquals("/v1/groups/{group}/view", found.route().path());
        assertEquals(Map.of("group", "orders"), found.variables());
        assertEquals(found, routes.find("HEAD", "/v1/groups/orders/view"));
    }

    @Test
    void a_wrong_path_or_method_is_answered_with_a_known_one() {
        assertContains("closest match: /v1/groups", () -> routes.find("GET", "/v1/group"));
        assertContains("supports GET, not DELETE", () -> routes.find("DELETE", "/v1/groups"));
        assertContains("no resource at", () -> routes.find("GET", "/v1/groups//view"));
    }

    @Test
    void a_parameter_is_bytes() {
        Query query = new Query("key=a%00%fF+b&read=local", List.of("key", "read"));
        assertArrayEquals(
                new byte[] {'a', 0, (byte) 0xff, ' ', 'b'}, query.bytes("key").orElseThrow());
        assertEquals("local", query.text("read").orElseThrow());
    }

    @Test
    void a_wrong_parameter_is_named() {
        assertContains("closest match: 'limit'", () -> new Query("limt=1", List.of("from", "limit")));
        assertContains("is given more than once", () -> new Query("a=1&a=2", List.of("a")));
        assertContains("must be an integer", () -> new Query("a=x", List.of("a")).number("a"));
        assertContains("hexadecimal", () -> new Query("a=%2", List.of("a")));
    }

    @Test
    void a_wrong_field_is_named() {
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
    void what_is_no_object_of_json_is_refused(String text) {
        assertContains("", () -> json(text));
    }

    @Test
    void json_comes_back_as_it_was_written() {
        Map<String, Object> value =
                Map.of("a", List.of(1L, "\u00e4\"\n", true, Map.of()), "b", 1.5, "c", Long.MIN_VALUE);
        assertEquals(value, Json.readObject(Json.write(value)));
        assertEquals("{\"a\":\"NaN\"}", new String(Json.write(Map.of("a", Double.NaN)), StandardCharsets.UTF_8));
    }
}
