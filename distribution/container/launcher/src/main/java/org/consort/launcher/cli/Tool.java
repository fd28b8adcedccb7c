package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consort.Provisional;

/**
 * A command that runs in the launcher's process, for work that is not a request to a node. The launcher finds tools on
 * its class path with the {@link java.util.ServiceLoader}.
 */
@Provisional
public interface Tool {

    /**
     * Returns the help text: a usage line whose first word is the command, a summary line, and optional lines of
     * details.
     */
    String help();

    /** Returns the usage line, which is the first line of the help. It also defines the options. */
    default String usage() {
        return help().split("\n", 2)[0];
    }

    /**
     * Returns true if this tool handles the words that follow the command. Otherwise they are passed to the node
     * command of the same name.
     */
    default boolean accepts(List<String> words) {
        return true;
    }

    /**
     * Runs the command, and returns its exit code.
     *
     * @param base the folder of the distribution
     * @param words the words that follow the command
     * @throws IllegalArgumentException if the words are invalid
     */
    int run(Path base, List<String> words) throws IOException, InterruptedException;
}
