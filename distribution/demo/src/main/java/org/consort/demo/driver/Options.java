package org.consort.demo.driver;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.commands.CommandLine;

/**
 * The options of the command line.
 *
 * @param base the distribution
 * @param members how many containers form the group
 * @param transport the transport that carries the group's frames
 * @param input the text
 * @param rate lines per second; empty for a rate at which the text lasts through all faults
 * @param formSeconds how long the group may take to form; empty if that is only reported
 * @param folder where the homes are created; empty for a new temporary folder
 * @param protocols the protocols that the group switches to before it returns to the ring
 * @param keepRunning whether the group is left running at the end
 * @param columns the width of the live display; 0 to print plain lines
 */
record Options(
        Path base,
        int members,
        String transport,
        Path input,
        Optional<Double> rate,
        Optional<Double> formSeconds,
        Optional<Path> folder,
        List<String> protocols,
        boolean keepRunning,
        int columns) {

    /**
     * Parses the options.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    static Options of(Path base, CommandLine line, int columns) {
        String transport = line.value("--transport").orElse("tcp");
        Path input = line.value("--input").map(Path::of).orElse(base.resolve("demo/paradise-lost.txt"));
        if (!transport.matches("tcp|aeron")) {
            throw new IllegalArgumentException("--transport must be tcp or aeron, not '" + transport + "'");
        } else if (!Files.isRegularFile(input) || !Files.isReadable(input)) {
            throw new IllegalArgumentException("--input: cannot read " + input.toAbsolutePath());
        }
        return new Options(
                base,
                line.number("--members", 3, 9).orElse(3),
                transport,
                input,
                line.number("--rate", 1, 1_000_000).map(Integer::doubleValue),
                line.duration("--form-within").map(time -> time.toMillis() / 1e3),
                line.value("--folder").map(name -> Path.of(name).toAbsolutePath()),
                line.has("--ratis") ? List.of("ratis", "quorum") : List.of("quorum"),
                line.has("--keep-running"),
                columns);
    }
}
