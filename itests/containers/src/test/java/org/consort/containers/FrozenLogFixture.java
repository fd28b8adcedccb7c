package org.consort.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.spi.model.ModelFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs a durable node on a copy of a frozen log. */
abstract class FrozenLogFixture {

    static final String LOG = "log-frozen";

    @TempDir
    Path data;

    Path log() {
        return data.resolve("a").resolve(LOG);
    }

    static Node start(Path data) {
        return Node.start(NodeSettings.named("a").with("tcp", "port", "0").data(data));
    }

    static Group join(Node node, ModelFactory... models) {
        Group group = node.join(
                GroupSettings.named("frozen")
                        .protocol("quorum")
                        .with("quorum.storage", "durable")
                        .with("bootstrap.delay.ms", "0"),
                models);
        group.joined().join();
        return group;
    }

    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(each -> Files.isRegularFile(each) && !each.endsWith("lock"))
                    .toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
