package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in the documentation. */
@Tag("full")
@NeedsAddons
class DocumentedSessionTest {

    @TempDir
    private Path folder;

    private List<Path> homes = List.of();

    @AfterEach
    void stopAll() throws Exception {
        for (Path home : homes) {
            if (Files.exists(home)) {
                ConsortScript.run("stop", "--force", "--home", home.toString());
            }
        }
    }

    @Test
    void commands_in_the_scheduler_guide_print_the_documented_output() throws Exception {
        List<TestHome> made = TestHome.make(folder, "a", "b", "c");
        homes = made.stream().map(home -> folder.resolve(home.name())).toList();
        program("bin/consort", "exec " + ConsortScript.distribution().resolve("bin/consort") + " \"$@\"");

        new DocumentedSession(folder, folder).follow("docs/guide/scheduler.md", 11, page -> {
            String text = page;
            for (int number = 0; number < made.size(); number++) {
                text = text.replace(
                        "780" + (number + 1), String.valueOf(made.get(number).port()));
            }
            return text;
        });
    }

    @Test
    void the_readme_leads_to_a_group_that_switches_its_stack_through_config_admin() throws Exception {
        prepareSandbox();

        // Config Admin delivers the edited file asynchronously.
        new DocumentedSession(folder, folder, Pattern.compile(".* stack show .*")).follow("README.md", 8, page -> page);
    }

    /** The build is the only step of the tutorial that this test skips, because everything is built already. */
    @Test
    void commands_in_the_tutorial_print_the_documented_output() throws Exception {
        prepareSandbox();
        String maven = new TemplateBuild(folder.resolve("outsider")).command();
        program("programs/mvn", "case \" $* \" in *' install '*) exit 0 ;; esac\nexec " + maven + " \"$@\"");
        copy(Path.of("../../docs/templates"), folder.resolve("docs/templates"));

        // Maven has already downloaded the feature's bundles, because they are dependencies of this module.
        String offline = "feature install --repository " + System.getProperty("consort.maven.repository");

        new DocumentedSession(folder, folder.resolve("programs"))
                .follow("docs/guide/tutorial.md", 11, page -> page.replace("feature install", offline));
    }

    private void prepareSandbox() throws IOException {
        homes = Stream.of("a", "b", "c")
                .map(name -> folder.resolve("sandbox").resolve(name))
                .toList();
        program("distribution/consort", "exec " + ConsortScript.distribution().resolve("bin/consort") + " \"$@\"");
    }

    private void program(String name, String script) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            files.filter(Files::isRegularFile)
                    .filter(file -> !from.relativize(file).toString().contains("target/"))
                    .forEach(file -> {
                        try {
                            Path copy = to.resolve(from.relativize(file).toString());
                            Files.createDirectories(copy.getParent());
                            Files.copy(file, copy);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
    }
}
