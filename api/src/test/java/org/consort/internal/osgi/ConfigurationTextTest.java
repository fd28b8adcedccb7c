package org.consort.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ConfigurationTextTest {

    private static boolean yields(String text, Map<String, ?> cached) {
        return new ConfigurationText(text, Map.of("base", "78")::get)
                .yields(ConfigurationVersion.of(cached).settings());
    }

    private static ConfigurationText text(String text) {
        return new ConfigurationText(text, Map.of("base", "78", "empty", "")::get);
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("a = 1\n\nb = 2\na = 3", "line 4 repeats the key 'a' of line 1"),
                arguments("port = 1\nPort = 1", "repeats the key 'port'"),
                arguments("seeds = ${env:CONSORT_NOT_SET}", "'seeds' from ${env:CONSORT_NOT_SET}, which is not set"),
                arguments("seeds = a${empty}", "${empty}, which is not set or is empty"),
                arguments("seeds = ${none:-${other}}", "${other}"),
                arguments("seeds = ${a${other}:-x}", "${other}"),
                arguments("seeds = ${env:SEEDS", "lacks its '}'"),
                arguments("a = ${a}", "refers to itself"),
                arguments("credentials = tokens # clients", "comment after the value of 'credentials'"),
                arguments("; port = 1", "must begin with '#'"),
                arguments("a = 1\ncredentials = \"tokens\"", "quotes around the value of 'credentials'"),
                arguments("credentials = 'tokens'", "quotes"),
                arguments("credentials = tokens\u00a0", "NO-BREAK SPACE"),
                arguments("seeds = a:1,\n  b:2", "line 2 seems to continue 'seeds'"),
                arguments("seeds = a:1, \\ \n  b:2", "line 2 seems to continue 'seeds'"),
                arguments("seeds = a:1\n  127.0.0.1:2", "line 2 seems to continue 'seeds'"),
                arguments("seeds = a:1, \\\n", "no line follows"),
                arguments("seeds\n", "is not KEY = VALUE"),
                arguments("data = C:\\consort", "two backslashes"),
                arguments("data = C:\\users", "two backslashes"),
                arguments("name = K\ufffdln", "save it as UTF-8"),
                arguments("n\0a\0", "UTF-16"),
                arguments("\u00ef\u00bb\u00bf# a comment", "byte order mark"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void a_line_that_would_be_misread_is_reported_with_the_cause(String file, String cause) {
        String mistake = text(file).mistake().orElse("no mistake");

        assertTrue(mistake.contains(cause), mistake);
    }

    static Stream<Arguments> validFiles() {
        return Stream.of(
                arguments("# K\ufffdln\r\n! ${none}\r\n\ta : 1 \r\n", "1"),
                arguments("a = 1\na = 1", "1"),
                arguments("a =", ""),
                arguments("a = ${env:CONSORT_NOT_SET:-}", ""),
                arguments("a = ${base:-${none}}${none:+x}", "78"),
                arguments("a = x:1, \\\n  # y:2, \\\n  z:3", "x:1, z:3"),
                arguments("a = room=Lab \\#3, tag=#4", "room=Lab #3, tag=#4"),
                arguments("a = C:\\\\users\\\\K\\u00f6ln", "C:\\users\\Köln"),
                arguments("a = [ \\\n \"x:1\", \\\n \"y:2\", \\\n]", "x:1,y:2"));
    }

    @ParameterizedTest
    @MethodSource("validFiles")
    void a_valid_file_gives_the_value_that_file_install_reads(String file, String value) {
        assertEquals(Optional.empty(), text(file).mistake());
        assertEquals(Map.of("a", value), text(file).values());
    }

    @Test
    void cached_configuration_is_stale_if_a_value_is_changed_added_or_removed_but_not_a_comment() {
        Map<String, ?> cached = Map.of("port", "7800", "service.pid", "x");
        assertTrue(yields("# New.\nport:7800 ", cached));
        assertFalse(yields("port = 7801", cached));
        assertFalse(yields("port = 7800\nloops = 1", cached));
        assertFalse(yields("", cached));
    }

    @Test
    void variables_are_substituted_with_their_current_values_before_comparing() {
        assertTrue(yields("a = ${none:-${base}}00${none}${base:+!}\nb = ${a}", Map.of("a", "7800!", "b", "7800!")));
        assertTrue(yields("a = ${env:PATH}", Map.of("a", System.getenv("PATH"))));
        assertTrue(yields("a = $\\\\{base\\\\}", Map.of("a", "${base}")));
        assertFalse(yields("a = ${base}00", Map.of("a", "7900")));
        assertFalse(yields("a = ${a}", Map.of("a", "")));
    }

    @Test
    void cached_configuration_is_compared_with_typed_integer_and_array_values_in_the_file() {
        String text = "port = I\"7800\"\nseeds = [ \\\n  \"a:1\", \\\n  \"b:2\", \\\n]";
        assertTrue(yields(text, Map.of("port", 7800, "seeds", new String[] {"a:1", "b:2"})));
        assertFalse(yields(text, Map.of("port", 7800, "seeds", new String[] {"a:1"})));
    }
}
