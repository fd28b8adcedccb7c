package org.consort.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A container of the distribution as it is shipped, with its HTTP API.
 *
 * @param process its JVM
 * @param port of the API
 */
record HttpNode(Process process, int port) {

    /** The offset of the API's port from the group's port, as {@code consort create} sets it. */
    static final int HTTP_OFFSET = 80;

    /** Creates a home and starts a container in it. */
    static HttpNode start(Path distribution, Path home, int port, String seeds)
            throws IOException, InterruptedException {
        File log = new File(home + ".log");
        String name = home.getFileName().toString();
        Process create = consort(
                distribution, home, log, "create", "--name", name, "--port", String.valueOf(port), "--seeds", seeds);
        if (create.waitFor() != 0) {
            throw new IOException("no home could be made: " + log + " says why");
        }
        // The other products run without encryption, too.
        Path group = home.resolve("etc/org.consort.group-main.cfg");
        Files.writeString(group, Files.readString(group).replaceAll("(?m)^security = .*", "security = none"));
        return new HttpNode(consort(distribution, home, log, "run"), port + HTTP_OFFSET);
    }

    private static Process consort(Path distribution, Path home, File log, String... words) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(distribution.resolve("bin/consort").toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--home", home.toString()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
    }

    /** A numeric statistic of the group; -1 while it is unavailable. */
    long statistic(String name) {
        try (HttpConnection connection = new HttpConnection(port)) {
            String all = connection.request("GET /v1/groups/main/statistics", "");
            Matcher value = Pattern.compile("\"" + Pattern.quote(name) + "\":\"(\\d+)\"")
                    .matcher(all);
            return value.find() ? Long.parseLong(value.group(1)) : -1;
        } catch (IOException e) {
            // The node is still starting. If it has died, its requests fail the run.
            return -1;
        }
    }
}
