package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.consort.testkit.sim.SimMachine;

/** What a simulated operator sees of the rescue files of a site. */
final class RescueFiles {
    private RescueFiles() {}

    /** Returns true if the machine's node says that rescue files keep it from creating an empty group. */
    static boolean awaitsOperator(SimMachine machine) {
        return machine.group()
                .filter(group -> group.stateDetail().contains("creates no empty group"))
                .isPresent();
    }

    static List<Path> of(Collection<SimMachine> machines) {
        return machines.stream()
                .flatMap(machine -> Stream.ofNullable(
                                machine.dataDirectory().toFile().list())
                        .flatMap(Stream::of)
                        .filter(name -> name.endsWith(".backup"))
                        .sorted()
                        .map(machine.dataDirectory()::resolve))
                .toList();
    }

    static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
