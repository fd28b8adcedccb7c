package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.processes.Program;

/** Creates home directories for containers that run the shipped distribution. */
public final class NodeHomes {

    /** The offset of the API's port from the group's port, as {@code consort create} sets it. */
    static final int HTTP_OFFSET = 80;

    private NodeHomes() {}

    /** Returns the path of the script {@code bin/consort} in the built distribution. */
    public static Path script() throws IOException {
        Path distribution = Path.of(System.getProperty("bench.distribution", ""));
        if (!Files.isExecutable(distribution.resolve("bin/consort"))) {
            throw new IOException("no distribution in '" + distribution
                    + "': build it with 'mvn -pl distribution -am -DskipTests package'");
        }
        return distribution.resolve("bin/consort");
    }

    /** Creates a container's home directory. The node is named after the directory. */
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
        // Disable encryption, because the other products also run without it.
        Path group = home.resolve("etc/org.consort.group-main.cfg");
        Files.writeString(group, Files.readString(group).replaceAll("(?m)^security = .*", "security = none"));
    }
}
