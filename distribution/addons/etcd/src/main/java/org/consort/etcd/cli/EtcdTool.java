package org.consort.etcd.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.commands.CommandLine;
import org.consort.launcher.cli.Tool;
import org.consort.launcher.sandbox.Sandbox;

/** The command {@code consort etcd}: a sandbox whose nodes serve etcd clients. */
public final class EtcdTool implements Tool {

    @Override
    public String help() {
        return """
            etcd [start|status|stop] [--ports 2379,22379,32379] [--transport tcp|aeron] [--folder DIR] [--wait DURATION] [--force]
            Start nodes that serve etcd clients, with homes in ./etcd
            Run the command again to restart nodes that have stopped.""";
    }

    @Override
    public int run(Path base, List<String> words) throws IOException {
        CommandLine line = new CommandLine(usage(), words);
        Path folder = Path.of(line.value("--folder").orElse("etcd"));
        return new Sandbox(
                        base,
                        "etcd",
                        line,
                        Optional.of(members -> EtcdPorts.of(line.value("--ports"), folder, members)))
                .run();
    }
}
