package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that no file contains a path that is specific to one developer's machine, so that a clone builds and runs
 * anywhere.
 */
class PortabilityTest {

    private static final Pattern MACHINE_PATH =
            Pattern.compile("(?<![\\w.}\\-])/(?:home|Users|root|work)/\\w|(?<!\\w)[A-Z]:\\\\Users");
    private static final Set<String> TEXTS = Set.of(
            "java",
            "xml",
            "md",
            "sh",
            "cfg",
            "properties",
            "json",
            "txt",
            "html",
            "js",
            "css",
            "bnd",
            "bndrun",
            "run",
            "consort");
    private static final Set<String> SKIPPED = Set.of("target", ".git", "node_modules");

    @Test
    void no_file_contains_a_machine_specific_path() throws IOException {
        List<Path> texts = texts();
        List<String> wrong = texts.stream()
                .filter(file -> namesMachinePath(Repository.text(file)))
                .map(Repository::name)
                .toList();

        assertTrue(texts.size() > 50, "only " + texts.size() + " files found");
        assertEquals(List.of(), wrong);
    }

    @Test
    void rule_distinguishes_machine_specific_paths_from_portable_paths() {
        assertTrue(namesMachinePath("see " + "/home" + "/alice/notes"));
        assertTrue(namesMachinePath("C:\\" + "Users\\alice"));
        assertEquals(false, namesMachinePath("docs/work/notes, ${project}/root/x, /etc/hosts"));
    }

    private static boolean namesMachinePath(String text) {
        return MACHINE_PATH.matcher(text).find();
    }

    private static List<Path> texts() throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(Repository.root(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean skip = SKIPPED.contains(String.valueOf(folder.getFileName()));
                return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = file.getFileName().toString();
                if (TEXTS.contains(name.substring(name.lastIndexOf('.') + 1))) {
                    found.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return found;
    }
}
