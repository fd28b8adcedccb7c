package org.consort.containers;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;

/**
 * Simulates a developer outside this repository, who copies a template, renames it, and builds it with Maven. The build
 * sees only Consort's published artifacts, in a Maven repository under {@code target}. All other artifacts come from
 * the main build's local repository, and are downloaded only if a different version is needed.
 */
final class TemplateBuild {

    /** Turns off the optimizing JIT compiler, which does not pay off in these short builds. */
    private static final String JVM_OPTION = "-XX:TieredStopAtLevel=1";

    /**
     * Maps the names in the template to their replacements. These are all the names that the template's README asks the
     * user to change.
     */
    private static final Map<String, String> NAMES = Map.of(
            "com.example.sequencer",
            "org.acme.order",
            "<groupId>com.example</groupId>",
            "<groupId>org.acme</groupId>",
            "<artifactId>sequencer</artifactId>",
            "<artifactId>order</artifactId>");

    private static final Map<String, String> PUBLISHED = Map.of(
            "consort-api", "api",
            "consort-host", "protocols/host",
            "consort-views", "protocols/views",
            "consort-commands", "distribution/management/commands",
            "consort-monitoring", "distribution/management/monitoring",
            "consort-testkit", "itests/testkit");

    private static final long LIMIT_SECONDS = 240;

    private final Path project;
    private final Path repository;
    private final Path settings;

    TemplateBuild(Path under) throws IOException {
        this(under, "protocol");
    }

    TemplateBuild(Path under, String template) throws IOException {
        this.project = Files.createDirectories(under.resolve("project"));
        this.repository = Path.of("target", "outsider-repository").toAbsolutePath();
        this.settings = Files.writeString(under.resolve("settings.xml"), settings());
        publish();
        copyTemplate(root().resolve("docs/templates").resolve(template));
    }

    /** Returns the bundle that was built. */
    Path jar() throws IOException {
        try (Stream<Path> files = Files.list(project.resolve("target"))) {
            return files.filter(file -> file.toString().endsWith("-1.0.0.jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns a shell command that runs the simulated developer's Maven. */
    String command() {
        return "env -u MAVEN_PROJECTBASEDIR MAVEN_OPTS=" + JVM_OPTION + " " + String.join(" ", maven());
    }

    private List<String> maven() {
        Path home = Path.of(System.getProperty("consort.maven.home", ""));
        String program = home.resolve("bin/mvn").toString();
        return List.of(program, "-B", "--settings", settings.toString(), "-Dmaven.repo.local=" + repository);
    }

    /** Runs the simulated developer's Maven in the project folder. */
    Result maven(String... words) throws IOException, InterruptedException {
        // Do not inherit the environment variables of the main build's Maven, such as its project folder.
        return Program.of(maven(), words)
                .in(project)
                .unset("MAVEN_.*")
                .env("MAVEN_OPTS", JVM_OPTION)
                .limitSeconds(LIMIT_SECONDS)
                .run();
    }

    private static Path root() {
        return Path.of("..", "..").toAbsolutePath().normalize();
    }

    /**
     * Returns Maven settings that take third-party artifacts from the main build's local repository, if they are there.
     */
    private static String settings() {
        String filled = Path.of(System.getProperty("consort.maven.repository", ""))
                .toUri()
                .toString();
        return """
                <settings>
                  <profiles>
                    <profile>
                      <id>filled</id>
                      <activation><activeByDefault>true</activeByDefault></activation>
                      <repositories><repository><id>filled</id><url>%1$s</url></repository></repositories>
                      <pluginRepositories>
                        <pluginRepository><id>filled</id><url>%1$s</url></pluginRepository>
                      </pluginRepositories>
                    </profile>
                  </profiles>
                </settings>
                """.formatted(filled);
    }

    private void publish() throws IOException {
        String version = System.getProperty("consort.version", "");
        put("consort", version, root().resolve("pom.xml"), "pom");
        for (Map.Entry<String, String> each : PUBLISHED.entrySet()) {
            Path module = root().resolve(each.getValue());
            String name = each.getKey();
            put(name, version, module.resolve("pom.xml"), "pom");
            put(name, version, module.resolve("target/" + name + "-" + version + ".jar"), "jar");
        }
    }

    private void put(String artifact, String version, Path file, String type) throws IOException {
        if (!Files.exists(file)) {
            fail("no " + file + ": 'mvn -pl itests/containers -am verify' builds it first");
        }
        Path folder = Files.createDirectories(
                repository.resolve("org/consort").resolve(artifact).resolve(version));
        Files.copy(
                file,
                folder.resolve(artifact + "-" + version + "." + type),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    private void copyTemplate(Path template) throws IOException {
        try (Stream<Path> files = Files.walk(template)) {
            files.filter(Files::isRegularFile)
                    .filter(file -> !template.relativize(file).startsWith("target"))
                    .forEach(file -> copy(template, file));
        }
    }

    private void copy(Path template, Path file) {
        try {
            String place = template.relativize(file).toString().replace("com/example/sequencer", "org/acme/order");
            String text = Files.readString(file);
            for (Map.Entry<String, String> name : NAMES.entrySet()) {
                text = text.replace(name.getKey(), name.getValue());
            }
            Path target = project.resolve(place);
            Files.createDirectories(target.getParent());
            Files.writeString(target, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
