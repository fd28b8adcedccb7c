package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.Program;

/**
 * A container of the distribution as it is shipped, with its HTTP API.
 *
 * @param process its JVM
 * @param port of the API
 */
record HttpNode(Process process, int port) {

    /** The offset of the API's port from the group's port, as {@code consort create} sets it. */
    static final int HTTP_OFFSET = 80;

    /** The command of the built distribution. */
    static Path script() throws IOException {
        Path distribution = Path.of(System.getProperty("bench.distribution", ""));
        if (!Files.isExecutable(distribution.resolve("bin/consort"))) {
            throw new IOException("no distribution in '" + distribution
                    + "': build it with 'mvn -pl distribution -am -DskipTests package'");
        }
        return distribution.resolve("bin/consort");
    }

    /** Creates a home and starts a container in it. */
    static HttpNode start(Path script, Path home, int port, int seedPort) throws IOException, InterruptedException {
        create(script, home, port, seedPort);
        Program run = Program.of(script, "run", "--home", home).outputTo(Path.of(home + ".log"));
        return new HttpNode(run.start().process(), port + HTTP_OFFSET);
    }

    /** Creates a home. The node has the name of that folder. */
    static void create(Path script, Path home, int port, int seedPort) throws IOException, InterruptedException {
        Program.of(
                        script,
                        "create",
                        "--name",
                        home.getFileName(),
                        "--port",
                        port,
                        "--seeds",
                        "127.0.0.1:" + seedPort,
                        "--home",
                        home)
                .run()
                .expect(0);
        // The other products run without encryption, too.
        Path group = home.resolve("etc/org.consort.group-main.cfg");
        Files.writeString(group, Files.readString(group).replaceAll("(?m)^security = .*", "security = none"));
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
