package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.util.StringUtils;

/** Generates the metadata for IDEs from the tables of the documentation. */
class MetadataTest {

    private static final String FILE = "spring-configuration-metadata.json";
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z.]+)` \\| ([^|]+) \\|(?:.*\\|)? ([^|]+) \\|$");

    private final Map<String, String> properties = new TreeMap<>();

    /** Adds the settings from the tables between two markers in a page of the documentation. */
    private void add(String prefix, String page, String from, String to) throws IOException {
        String text = Files.readString(Path.of("../../../docs", page));
        int start = text.indexOf(from);
        ROW.matcher(text.substring(start, text.indexOf(to, start))).results().forEach(row -> {
            String name = prefix + row.group(1);
            String type = row.group(2).matches("`(true|false)`")
                    ? "java.lang.Boolean"
                    : name.endsWith(".properties")
                            ? "java.util.Map<java.lang.String,java.lang.String>"
                            : "java.lang.String";
            String description = (row.group(3) + ". Default: " + row.group(2) + ".")
                    .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                    .replaceAll("[`\"]", "'");
            properties.put(
                    name,
                    "  {\"name\": \"%s\", \"type\": \"%s\", \"description\": \"%s\"}"
                            .formatted(name, type, StringUtils.capitalize(description)));
        });
    }

    @Test
    void committed_ide_metadata_matches_the_documented_settings() throws IOException {
        add("consort.group.", "reference/configuration.md", "## A group", "### Policies");
        add("consort.group.", "operations/security-levels.md", "| setting |", "\n\n");
        add("consort.transports.tcp.", "reference/transports.md", "| `bind`", "## Aeron");
        add("", "guide/spring.md", "| property |", "\n\n");

        Path generated = Files.writeString(
                Path.of("target", FILE), "{\"properties\": [\n" + String.join(",\n", properties.values()) + "\n]}\n");
        Path committed = Path.of("src/main/resources/META-INF", FILE);
        assertEquals(
                -1,
                Files.mismatch(generated, committed),
                "run: cp " + generated.toAbsolutePath() + " " + committed.toAbsolutePath());
    }
}
