package org.consort.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigurationTextTest {

    private static boolean yields(String text, Map<String, ?> cached) throws IOException {
        return new ConfigurationText(text, Map.of("base", "78")::get)
                .yields(ConfigurationVersion.of(cached).settings());
    }

    @Test
    void cached_configuration_is_stale_if_a_value_is_changed_added_or_removed_but_not_a_comment() throws IOException {
        Map<String, ?> cached = Map.of("port", "7800", "service.pid", "x");
        assertTrue(yields("# New.\nport:7800 ", cached));
        assertFalse(yields("port = 7801", cached));
        assertFalse(yields("port = 7800\nloops = 1", cached));
        assertFalse(yields("", cached));
    }

    @Test
    void variables_are_substituted_with_their_current_values_before_comparing() throws IOException {
        assertTrue(yields("a = ${none:-${base}}00${none}${base:+!}\nb = ${a}", Map.of("a", "7800!", "b", "7800!")));
        assertTrue(yields("a = ${env:PATH}", Map.of("a", System.getenv("PATH"))));
        assertTrue(yields("a = $\\\\{base\\\\}", Map.of("a", "${base}")));
        assertFalse(yields("a = ${base}00", Map.of("a", "7900")));
        assertFalse(yields("a = ${a}", Map.of("a", "")));
    }

    @Test
    void cached_configuration_is_compared_with_typed_integer_and_array_values_in_the_file() throws IOException {
        String text = "port = I\"7800\"\nseeds = [ \\\n  \"a:1\", \\\n  \"b:2\", \\\n]";
        assertTrue(yields(text, Map.of("port", 7800, "seeds", new String[] {"a:1", "b:2"})));
        assertFalse(yields(text, Map.of("port", 7800, "seeds", new String[] {"a:1"})));
    }
}
