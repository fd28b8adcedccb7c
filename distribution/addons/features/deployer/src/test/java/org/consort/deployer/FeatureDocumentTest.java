package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FeatureDocumentTest {

    @Test
    void variables_are_substituted_before_values_are_converted() throws IOException {
        FeatureDocument document = parse("""
                { // a comment with a ' in it
                  'id': 'g:shop:1', /* another */
                  'variables': {'port': 80, 'user': '$a', 'unused': null},
                  'extensions': {'notes': {'kind': 'optional', 'text': []}},
                  'configurations': {'shop~a': {
                    'port:Integer': '${port}', 'dir': 'C:\\\\', 'url': 'http://${user}@h/${other}', 'all': ['${user}']}}
                }""");
        Map<String, Object> expected =
                Map.of("port", 80, "dir", "C:\\", "url", "http://$a@h/${other}", "all", new String[] {"$a"});
        assertTrue(
                FeatureConfigurations.same(expected, document.configurations().get("shop~a")), document.toString());
    }

    @Test
    void variables_cannot_expand_a_small_document_to_gigabytes() {
        assertInvalidPart(
                "'variables': {'v': '%s'}, 'configurations': {'a': {'n': '%s'}}"
                        .formatted("x".repeat(60_000), "${v}".repeat(16_000)),
                "its variables expand to more than");
    }

    @Test
    void bundle_entry_may_be_a_json_string_or_a_json_object() throws IOException {
        assertEquals(
                List.of(
                        new FeatureDocument.BundleEntry("g:a:1", Optional.empty()),
                        new FeatureDocument.BundleEntry("g:b:1", Optional.of("b.jar"))),
                parse("{'id': 'g:shop:1', 'bundles': ['g:a:1', {'id': 'g:b:1', 'file': 'b.jar', 'note': 1}]}")
                        .bundles());
    }

    @Test
    void invalid_json_is_reported_with_its_line() {
        assertInvalid("{'id': 'g:a:1', /* two\nlines */\n'name' 1}", "shop.json: line 3: invalid JSON");
        assertInvalid("{'id': 'g:a:1',\n'id': 'g:a:2'}", "line 2");
        assertInvalid("{'id': 'g:a:1'} {}", "invalid JSON");
        assertInvalid("", "invalid JSON");
        assertInvalid("{'bundles': ['g:a:1',]}", "expected a value, but found ']'");
        assertInvalid("{'id': 'g:a:1',}", "expected a string, but found '}'");
        assertInvalid("{'id': 'g:a:1' 'name': 'a'}", "but found a string");
        assertInvalid("[]", "one JSON object");
        assertInvalid("{'name': " + "[".repeat(100_000), "invalid JSON");
    }

    @Test
    void invalid_documents_are_rejected_with_a_message_that_names_the_mistake() {
        assertInvalid("{}", "the feature has no ID");
        assertInvalidPart("'bundels': []", "unknown key 'bundels'; closest match: bundles");
        assertInvalidPart("'bundles': {}", "'bundles' must be an array");
        assertInvalidPart("'bundles': [1]", "a bundle has the invalid ID 1");
        assertInvalidPart("'bundles': ['g:..:..']", "invalid ID");
        assertInvalidPart("'extensions': {'sql': {'kind': 'mandatory', 'text': []}}", "extension 'sql' is mandatory");
        assertInvalidPart("'configurations': {'a~': {}}", "not a valid PID");
        assertInvalidPart("'configurations': {'a': 1}", "'a' must be a JSON object");
        assertInvalidPart("'configurations': {'a': {'n:Integer': 'x'}}", "configuration a is invalid");
        assertInvalidPart("'configurations': {'a': {'n': null}}", "configuration a is invalid");
        assertInvalidPart("'configurations': {'a': {'n:binary': '/etc/passwd'}}", "configuration a is invalid");
        assertInvalidPart(
                "'variables': {'v': null}, 'configurations': {'a': {'n': '${v}'}}", "variable 'v' has no usable value");
    }

    private static FeatureDocument parse(String json) throws IOException {
        return FeatureDocument.parse("shop.json", json.replace('\'', '"'));
    }

    private static void assertInvalidPart(String member, String part) {
        assertInvalid("{'id': 'g:a:1', " + member + "}", part);
    }

    private static void assertInvalid(String json, String part) {
        EmbeddedFelix.assertSays(assertThrows(IOException.class, () -> parse(json), part), part);
    }
}
