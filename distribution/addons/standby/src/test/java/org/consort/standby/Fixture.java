package org.consort.standby;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.consort.Group;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandLine;
import org.consort.commands.CommandRunner;
import org.consort.commands.Endpoint;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;
import org.consort.internal.osgi.OpenGroup;

/** Test helpers that replace the launcher: they parse command lines and connect to a node. */
final class Fixture {

    private Fixture() {}

    static CommandLine line(String... words) {
        return new CommandLine(
                "[--address A] [--device D] [--check C] [--fence C] [--lease D] [--name N] [--start-timeout D] [--check-timeout D] [--stop-timeout D]",
                List.of(words));
    }

    static Endpoint endpoint(Group group) {
        NodeServices services = new NodeServices();
        services.addExtension(new StandbyExtension());
        services.addGroup(new OpenGroup(group));
        return new LocalEndpoint(services, () -> false);
    }

    /** Runs a command, and returns its output with each run of whitespace collapsed to one space. */
    static String run(Endpoint node, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new CommandRunner(CommandCatalogue.onClassPath(), List.of(command.split(" ")), "")
                .run(node, Path.of(""), new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " ").strip();
    }
}
