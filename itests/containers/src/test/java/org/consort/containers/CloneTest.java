package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script {@code distribution/consort} in a Git clone, on machines with and without the build tools. */
@Tag("full")
class CloneTest {

    private static final List<String> TOOLS = List.of(
            "sh", "sed", "head", "tail", "grep", "cat", "date", "find", "ls", "dirname", "mkdir", "rm", "mv", "tr",
            "id", "sleep", "chmod");

    /**
     * A fake {@code mvn} script. It builds a {@code bin/consort} that prints its working directory and its arguments.
     */
    private static final String MAVEN = """
            #!/bin/sh
            root=$(dirname "$4")
            echo built >>"$root/builds"
            mkdir -p "$root/distribution/target/quick/consort-1/bin"
            printf '#!/bin/sh\\necho "in $(pwd -P) with $*"\\n' >"$root/distribution/target/quick/consort-1/bin/consort"
            chmod +x "$root/distribution/target/quick/consort-1/bin/consort"
            """;

    private static final String JAVA = "#!/bin/sh\necho 'openjdk version \"21.0.1\"' >&2\n";

    @TempDir
    private Path folder;

    private Path clone;
    private Path tools;

    @BeforeEach
    void create_fake_clone_and_link_shell_tools() throws IOException {
        clone = Files.createDirectories(folder.toRealPath().resolve("clone"));
        tools = Files.createDirectories(folder.resolve("tools"));
        for (String part : List.of("distribution", "api", "protocols", "transports", "abstractions", "elsewhere")) {
            Files.createDirectories(clone.resolve(part));
        }
        Files.createFile(clone.resolve("pom.xml"));
        Files.copy(
                Path.of("../../distribution/consort"),
                clone.resolve("distribution/consort"),
                StandardCopyOption.COPY_ATTRIBUTES);
        for (String tool : TOOLS) {
            Path found = Stream.of("/usr/bin", "/bin")
                    .map(place -> Path.of(place, tool))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow();
            Files.createSymbolicLink(tools.resolve(tool), found);
        }
    }

    @Test
    void missing_build_tool_is_reported_with_the_package_that_provides_it() throws Exception {
        run("demo").expect(1).prints("no JDK of version 17 or later").prints("openjdk-17-jdk-headless");

        tool("java", JAVA);
        tool("javac", JAVA);
        run("demo").expect(1).prints("no Maven").prints("apt-get install maven");
    }

    @Test
    void script_builds_only_once_and_runs_in_the_callers_working_directory() throws Exception {
        tool("java", JAVA);
        tool("javac", JAVA);
        tool("mvn", MAVEN);

        String wanted = "in " + clone.resolve("elsewhere") + " with demo --input a b.txt";
        run("demo", "--input", "a b.txt").expect(0).prints("building").prints(wanted);
        run("demo", "--input", "a b.txt").expect(0).prints(wanted);

        assertEquals(List.of("built"), Files.readAllLines(clone.resolve("builds")));
        assertTrue(Files.notExists(clone.resolve("distribution/target/building")));
    }

    @Test
    void a_module_whose_pom_has_changed_is_built_without_its_old_classes() throws Exception {
        tool("java", JAVA);
        tool("javac", JAVA);
        tool("mvn", MAVEN);
        Path stale = Files.createDirectories(clone.resolve("protocols/host/target/quick/classes/library"));
        Path current = Files.createDirectories(clone.resolve("api/target/quick/classes"));
        Path pom = Files.createFile(clone.resolve("protocols/host/pom.xml"));
        Files.setLastModifiedTime(Files.createFile(clone.resolve("api/pom.xml")), FileTime.fromMillis(0));
        run("demo").expect(0);

        Files.setLastModifiedTime(pom, FileTime.from(Instant.now().plusSeconds(60)));
        run("demo").expect(0).prints("building");

        assertTrue(Files.notExists(stale));
        assertTrue(Files.exists(current));
    }

    @Test
    void a_build_that_fails_prints_the_end_of_its_log() throws Exception {
        tool("java", JAVA);
        tool("javac", JAVA);
        tool("mvn", "#!/bin/sh\necho '[ERROR] a bracket is missing'\nexit 1\n");

        run("demo").expect(1).prints("a bracket is missing").prints("the build failed");
        assertTrue(Files.notExists(clone.resolve("distribution/target/building")));
    }

    private void tool(String name, String script) throws IOException {
        Path file = Files.writeString(tools.resolve(name), script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Result run(String... words) throws Exception {
        return Program.of("../distribution/consort", words)
                .in(clone.resolve("elsewhere"))
                .unset(".*")
                .env("PATH", tools)
                .run();
    }
}
