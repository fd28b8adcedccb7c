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

    /** A line with the usage, whose first word is the command, a line with a summary, and any lines of details. */
    String help();

    /** The first line of the help. It defines the options. */
    default String usage() {
        return help().split("\n", 2)[0];
    }

    /**
     * Whether the words after the command are for this tool. If not, they are for a request with the same first word.
     */
    default boolean accepts(List<String> words) {
        return true;
    }

    /**
     * Runs the command, and returns its exit code.
     *
     * @param base the folder of the distribution
     * @param words that follow the command
     * @throws IllegalArgumentException if the words are invalid
     */
    int run(Path base, List<String> words) throws IOException, InterruptedException;
}
