package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the links in documents and source files point to existing pages, and that the documents' code examples
 * come from compiled sources.
 */
class DocumentsTest {

    private static final int README_WORDS = 1200;
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md");
    private static final Pattern ADR = Pattern.compile("ADR (\\d+)");

    private static final Pattern QUOTED =
            Pattern.compile("<!-- (\\S+) -->\\n```(?:java|xml)\\n(.*?)```", Pattern.DOTALL);
    /** Matches the last cell of a Markdown table row if the cell contains only type names. */
    private static final Pattern CHECKERS = Pattern.compile("\\| ((?:`[A-Z]\\w+`(?:, )?)+) \\|\\n");

    @Test
    void every_link_between_documents_points_to_an_existing_file_and_heading() {
        List<Path> documents = documents();
        List<String> broken = new ArrayList<>();
        for (Path document : documents) {
            Matcher link = LINK.matcher(prose(document));
            while (link.find()) {
                String target = link.group(1);
                if (target.contains("://") || target.startsWith("mailto:")) {
                    continue;
                }
                Path file = target.isEmpty() ? document : document.resolveSibling(target);
                String anchor = link.group(2);
                if (Repository.isInDeletedAddons(file)) {
                    continue;
                }
                if (!Files.exists(file) || (anchor != null && !anchors(file).contains(anchor))) {
                    broken.add(Repository.name(document) + " → " + link.group());
                }
            }
        }

        assertTrue(documents.size() > 5, "documents found: " + documents);
        assertEquals(List.of(), broken);
    }

    @Test
    void transport_template_has_at_most_400_lines() throws IOException {
        try (Stream<Path> files = Files.walk(Repository.root().resolve("docs/templates/transport/src/main/java"))) {
            long lines = files.filter(Files::isRegularFile)
                    .mapToLong(file -> Repository.text(file).lines().count())
                    .sum();
            assertTrue(
                    lines > 0 && lines <= 400, lines + " lines: move what other transports need too into the library");
        }
    }

    @Test
    void every_document_and_adr_that_a_source_file_refers_to_exists() throws IOException {
        Path root = Repository.root();
        String index = Repository.text(root.resolve("docs/internals/adr/README.md"));
        List<String> missing = new ArrayList<>();
        int found = 0;
        for (Path source : sources(root)) {
            // ISO 8859-1 is used because some files are binary, and every byte sequence is valid in that encoding.
            String text = Files.readString(source, StandardCharsets.ISO_8859_1);
            Matcher page = PAGE.matcher(text);
            while (page.find()) {
                found++;
                if (!Files.exists(root.resolve(page.group()))) {
                    missing.add(Repository.name(source) + " → " + page.group());
                }
            }
            Matcher adr = ADR.matcher(text);
            while (adr.find()) {
                if (!index.contains("](%04d-".formatted(Integer.parseInt(adr.group(1))))) {
                    missing.add(Repository.name(source) + " → " + adr.group());
                }
            }
        }

        assertTrue(found > 50, found + " pages named");
        assertEquals(List.of(), missing);
    }

    @Test
    void the_readme_of_each_top_level_folder_names_all_its_modules() {
        List<String> missing = new ArrayList<>();
        for (Module module : Repository.modules()) {
            String[] path = module.path().split("/", 2);
            String readme = Repository.text(Repository.root().resolve(path[0]).resolve("README.md"));
            if (path.length > 1 && !readme.contains("`" + path[1] + "`")) {
                missing.add(module.path());
            }
        }

        assertEquals(List.of(), missing);
    }

    @Test
    void readme_has_at_most_1200_words_outside_its_examples() {
        int words = readme().replaceAll("(?s)<!--.*?-->|```.*?```", "").strip().split("\\s+").length;

        assertTrue(words <= README_WORDS, "README.md has " + words + " words outside its examples");
    }

    @Test
    void every_checker_class_named_in_the_guarantees_document_exists() {
        Path checkers = Repository.root().resolve("itests/testkit/src/main/java/org/consort/testkit/check");
        List<String> missing = new ArrayList<>();
        int found = 0;
        Matcher row = CHECKERS.matcher(Repository.text(Repository.root().resolve("docs/reference/guarantees.md")));
        while (row.find()) {
            for (String name : row.group(1).replace("`", "").split(", ")) {
                found++;
                if (!Files.exists(checkers.resolve(name + ".java"))) {
                    missing.add(name);
                }
            }
        }

        assertTrue(found > 5, found + " checkers named");
        assertEquals(List.of(), missing);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/guide/extending.md",
                "docs/guide/objects.md",
                "docs/guide/spring.md",
                "docs/guide/vertx.md",
                "docs/guide/testing-applications.md",
                "docs/guide/messages.md",
                "docs/guide/from-jgroups.md",
                "docs/guide/from-hazelcast.md",
                "docs/guide/control.md",
                "docs/guide/database.md",
                "docs/guide/equilibrium.md",
                "docs/guide/memory.md",
                "docs/guide/services.md",
                "docs/guide/scheduler.md",
                "docs/guide/collectives.md"
            })
    void every_code_example_is_quoted_from_a_compiled_source_file(String page) {
        String text = Repository.text(Repository.root().resolve(page));
        Matcher example = QUOTED.matcher(text);
        List<String> strange = new ArrayList<>();
        int found = 0;
        while (example.find()) {
            found += example.group().contains("```java") ? 1 : 0;
            assertTrue(example.group(2).lines().count() <= 60, "the example is too long: " + example.group(1));
            Path source = Repository.root().resolve(example.group(1));
            if (Repository.isInDeletedAddons(source)) {
                continue;
            }
            if (!Files.exists(source) || !flat(Repository.text(source)).contains(flat(example.group(2)))) {
                strange.add(example.group(1) + " has no such lines: " + example.group(2));
            }
        }

        assertEquals(text.split("```java", -1).length - 1, found, "examples that name their source");
        assertEquals(List.of(), strange);
    }

    /**
     * Collapses all whitespace, because a document may indent and wrap an example differently than the source file
     * does.
     */
    private static String flat(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }

    private static String prose(Path document) {
        return Repository.text(document).replaceAll("(?s)```.*?```", "");
    }

    /** The anchors that GitHub gives to the headings. */
    private static List<String> anchors(Path document) {
        return HEADING.matcher(prose(document))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    /**
     * Returns all files under the folder, except build output, the home directories of nodes, and the hidden files of
     * tools.
     */
    private static List<Path> sources(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
            for (Path child : children) {
                String name = child.getFileName().toString();
                if (name.matches("target|\\.(?!ci$).*") || Files.isDirectory(child.resolve("cache"))) {
                    continue;
                }
                if (Files.isDirectory(child)) {
                    found.addAll(sources(child));
                } else if (Files.isRegularFile(child)) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    private static String readme() {
        return Repository.text(Repository.root().resolve("README.md"));
    }

    private static List<Path> documents() {
        List<Path> found = new ArrayList<>();
        Path root = Repository.root();
        for (String name : List.of("README.md", "CONTRIBUTING.md", "CHANGELOG.md")) {
            found.add(root.resolve(name));
        }
        Repository.modules().stream()
                .map(module -> root.resolve(module.path().split("/")[0]).resolve("README.md"))
                .distinct()
                .forEach(found::add);
        Module.files(root.resolve("docs")).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .forEach(found::add);
        return found;
    }
}
