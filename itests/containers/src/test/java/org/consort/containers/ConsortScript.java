package org.consort.containers;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;

/** Runs the distribution's {@code bin/consort} the way a user would. */
final class ConsortScript {

    private ConsortScript() {}

    static boolean hasAddons() {
        return Files.exists(Path.of("../../distribution/addons/pom.xml"));
    }

    static Path distribution() {
        Path folder = Path.of(System.getProperty("consort.distribution", "")).normalize();
        if (!Files.isExecutable(folder.resolve("bin/consort"))) {
            fail("no distribution in " + folder + ": 'mvn -pl itests/containers -am verify' builds it first");
        }
        return folder;
    }

    static Result run(String... words) throws IOException, InterruptedException {
        return run(Map.of(), words);
    }

    static Result run(Map<String, String> environment, String... words) throws IOException, InterruptedException {
        Program script = program((Object[]) words);
        environment.forEach(script::env);
        return script.run();
    }

    static Program program(Object... words) {
        return Program.of(distribution().resolve("bin/consort"), words);
    }
}
