package org.consort.deployer;

import jakarta.json.JsonArray;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import jakarta.json.spi.JsonProvider;
import jakarta.json.stream.JsonParser;
import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.felix.cm.json.io.Configurations;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.internal.NameSuggestions;
import org.eclipse.parsson.JsonProviderImpl;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a feature's JSON document that a runtime needs (OSGi Compendium, chapter 159).
 *
 * @param configurations the properties by PID, with the variables substituted; the PID of a factory configuration is
 *     {@code factory~name}
 */
record FeatureDocument(String id, List<BundleEntry> bundles, Map<String, Map<String, Object>> configurations) {

    /** A bundle's Maven coordinates, and the path of its jar if the document gives one. */
    record BundleEntry(String id, Optional<String> file) {}

    private static final List<String> KEYS = List.of(
            "$schema",
            "feature-resource-version",
            "id",
            "name",
            "description",
            "categories",
            "complete",
            "docURL",
            "license",
            "scm",
            "SCM",
            "vendor",
            "variables",
            "bundles",
            "configurations",
            "extensions");

    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"?|(//[^\\n]*+|/\\*.*?(?:\\*/|\\z))", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^${}]++)}");
    private static final Pattern COORDINATES = Pattern.compile("\\w[\\w.+-]{0,127}(:\\w[\\w.+-]{0,127}){2,4}");
    private static final Pattern PID = Pattern.compile("[^~\\s]+(~.+)?");
    private static final JsonProvider JSON = new JsonProviderImpl();

    /**
     * Parses a document.
     *
     * @param source the name of the document in error messages
     * @throws IOException if the document is invalid
     */
    static FeatureDocument parse(String source, String json) throws IOException {
        try {
            JsonObject root = read(json);
            checkKeys(root);
            checkExtensions(root);
            return new FeatureDocument(coordinates(root.get("id"), "the feature"), bundles(root), configurations(root));
        } catch (IllegalArgumentException e) {
            throw new IOException(source + ": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the document of a feature that another member has submitted, and checks that it describes that feature.
     */
    static FeatureDocument of(FeatureDefinition feature) throws IOException {
        FeatureDocument document = parse("feature " + feature.id(), feature.json());
        List<String> listed = document.bundles.stream().map(BundleEntry::id).toList();
        if (!document.id.equals(feature.id())
                || !listed.equals(
                        feature.bundles().stream().map(BundleArtifact::id).toList())) {
            throw new IOException("the document of feature " + feature.id()
                    + " has another ID or other bundles than its archive: create the archive with a FeatureReader");
        }
        return document;
    }

    private static JsonObject read(String json) {
        // Replace comments with spaces, which preserves the line and column numbers in error messages.
        String plain = STRING_OR_COMMENT
                .matcher(json)
                .replaceAll(
                        match -> match.group(1) == null ? "$0" : match.group().replaceAll("[^\\n]", " "));
        JsonParser parser = JSON.createParserFactory(Map.of("org.eclipse.parsson.rejectDuplicateKeys", true))
                .createParser(new StringReader(plain));
        try (parser) {
            if (parser.next() == JsonParser.Event.START_OBJECT) {
                JsonObject root = parser.getObject();
                if (!parser.hasNext()) {
                    return root;
                }
            }
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "line " + parser.getLocation().getLineNumber() + ": invalid JSON: " + explain(e), e);
        }
        throw new IllegalArgumentException("a feature must be one JSON object");
    }

    /**
     * Makes the parser's error message readable by replacing its token names, such as SQUARECLOSE, with the actual
     * symbols.
     */
    private static String explain(RuntimeException failure) {
        return String.valueOf(failure.getMessage())
                .replaceAll(" at \\(line no=[^)]*\\)", "")
                .replaceFirst("Invalid token=(\\w+)\\. Expected tokens are: \\[(.*)]", "expected $2, but found $1")
                .replace("CURLYOPEN, SQUAREOPEN, STRING, NUMBER, TRUE, FALSE, NULL", "a value")
                .replace("CURLYOPEN", "'{'")
                .replace("CURLYCLOSE", "'}'")
                .replace("SQUAREOPEN", "'['")
                .replace("SQUARECLOSE", "']'")
                .replace("COMMA", "','")
                .replace("COLON", "':'")
                .replace("STRING", "a string")
                .replace("EOF", "the end of the document");
    }

    private static void checkKeys(JsonObject root) {
        for (String key : root.keySet()) {
            if (!KEYS.contains(key)) {
                throw new IllegalArgumentException("unknown key '" + key + "'; closest match: "
                        + String.join(", ", NameSuggestions.to(key, KEYS)));
            }
        }
    }

    private static void checkExtensions(JsonObject root) {
        object(root, "extensions").forEach((name, extension) -> {
            if (extension instanceof JsonObject fields
                    && fields.getString("kind", "").equalsIgnoreCase("mandatory")) {
                throw new IllegalArgumentException("extension '" + name
                        + "' is mandatory, but Consort supports no extensions: remove it, or make it optional");
            }
        });
    }

    private static List<BundleEntry> bundles(JsonObject root) {
        if (!(root.getOrDefault("bundles", JsonValue.EMPTY_JSON_ARRAY) instanceof JsonArray array)) {
            throw new IllegalArgumentException("'bundles' must be an array");
        } else if (array.size() > FeatureDefinition.MAX_BUNDLES) {
            throw new IllegalArgumentException(
                    "it has more than " + FeatureDefinition.MAX_BUNDLES + " bundles: split the feature");
        }
        return array.stream().map(FeatureDocument::bundle).toList();
    }

    private static BundleEntry bundle(JsonValue value) {
        if (!(value instanceof JsonObject fields)) {
            return new BundleEntry(coordinates(value, "a bundle"), Optional.empty());
        }
        String id = coordinates(fields.get("id"), "a bundle");
        if (fields.containsKey("file") && !(fields.get("file") instanceof JsonString)) {
            throw new IllegalArgumentException("the 'file' of bundle " + id + " must be a string");
        }
        return new BundleEntry(id, Optional.ofNullable(fields.getString("file", null)));
    }

    /**
     * Validates and returns Maven coordinates. Coordinates are used to build file paths, so no part may begin with a
     * dot or contain a path separator.
     */
    private static String coordinates(@Nullable JsonValue value, String owner) {
        if (value instanceof JsonString text
                && COORDINATES.matcher(text.getString()).matches()) {
            return text.getString();
        }
        throw new IllegalArgumentException(owner + (value == null ? " has no ID" : " has the invalid ID " + value)
                + ": write \"id\": \"groupId:artifactId:version\"");
    }

    private static Map<String, Map<String, Object>> configurations(JsonObject root) {
        Variables variables = new Variables(object(root, "variables"));
        JsonObject all = object(root, "configurations");
        Map<String, Map<String, Object>> parsed = new LinkedHashMap<>();
        for (String pid : all.keySet()) {
            if (!PID.matcher(pid).matches()) {
                throw new IllegalArgumentException("'" + pid + "' is not a valid PID: write PID or FACTORY~NAME");
            }
            // Substitute variables first, because a typed value such as "port:Integer": "${port}" can be converted only
            // after the substitution.
            JsonObject properties = variables.substitute(object(all, pid)).asJsonObject();
            try {
                parsed.put(
                        pid,
                        Map.copyOf(
                                Configurations.buildReader().build(properties).readConfiguration()));
            } catch (IOException | RuntimeException e) {
                throw new IllegalArgumentException("configuration " + pid + " is invalid: " + e.getMessage(), e);
            }
        }
        return parsed;
    }

    private static JsonObject object(JsonObject parent, String key) {
        if (parent.getOrDefault(key, JsonValue.EMPTY_JSON_OBJECT) instanceof JsonObject object) {
            return object;
        }
        throw new IllegalArgumentException("'" + key + "' must be a JSON object");
    }

    /**
     * Substitutes the variables of one document, and limits the total size of the substituted text. Each use of a
     * variable copies its value, so a small document could otherwise fill every member's heap.
     */
    private static final class Variables {

        private static final int MAX_SUBSTITUTED_CHARS = 1 << 20;

        private final JsonObject values;
        private long substitutedChars;

        Variables(JsonObject values) {
            this.values = values;
        }

        JsonValue substitute(JsonValue value) {
            if (value instanceof JsonString text) {
                return JSON.createValue(VARIABLE.matcher(text.getString()).replaceAll(this::replacement));
            } else if (value instanceof JsonArray array) {
                JsonArrayBuilder copy = JSON.createArrayBuilder();
                array.forEach(each -> copy.add(substitute(each)));
                return copy.build();
            } else if (value instanceof JsonObject object) {
                JsonObjectBuilder copy = JSON.createObjectBuilder();
                object.forEach((key, each) -> copy.add(key, substitute(each)));
                return copy.build();
            }
            return value;
        }

        /**
         * Returns the replacement for one placeholder. The placeholder of an unknown variable is kept, as the
         * specification requires.
         */
        private String replacement(MatchResult match) {
            JsonValue value = values.get(match.group(1));
            if (value == null) {
                return "$0";
            }
            String text = switch (value.getValueType()) {
                case STRING -> ((JsonString) value).getString();
                case NUMBER, TRUE, FALSE -> value.toString();
                default ->
                    throw new IllegalArgumentException("variable '" + match.group(1)
                            + "' has no usable value: set it to a string, a number or a boolean");
            };
            substitutedChars += text.length();
            if (substitutedChars > MAX_SUBSTITUTED_CHARS) {
                throw new IllegalArgumentException("its variables expand to more than " + MAX_SUBSTITUTED_CHARS
                        + " characters: put large values into a bundle");
            }
            return Matcher.quoteReplacement(text);
        }
    }
}
