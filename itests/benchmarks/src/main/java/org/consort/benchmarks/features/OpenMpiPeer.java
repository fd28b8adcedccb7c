package org.consort.benchmarks.features;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.consort.benchmarks.Options;
import org.consort.benchmarks.ResultLine;
import org.consort.processes.Program;

/** Runs {@code collective.c} with Open MPI over loopback TCP, with one process for each member. */
final class OpenMpiPeer {

    private static final String SOURCE = "collective.c";

    /** Without yielding, ranks that share a core would spend their time slices waiting for each other. */
    private static final List<String> PARAMETERS = List.of(
            "pml=ob1", "btl=tcp,self", "btl_tcp_if_include=lo", "oob_tcp_if_include=lo", "mpi_yield_when_idle=1");

    private OpenMpiPeer() {}

    /** Repeats a collective operation on data of the trial's size. */
    static Side collective(String operation) {
        return new Side("Open MPI (tolerates no failure)", trial -> {
            Path program = trial.testbed().shared(SOURCE, () -> compile(trial.testbed()));
            int ranks = trial.testbed().stack().members();
            return time -> run(program, ranks, List.of(operation, trial.size(), time.toMillis()));
        });
    }

    private static Path compile(Testbed testbed) throws Exception {
        MissingProgramException.check("mpirun", "openmpi-bin");
        MissingProgramException.check("mpicc", "libopenmpi-dev");
        Path folder = testbed.newFolders().data();
        try (InputStream source = Objects.requireNonNull(OpenMpiPeer.class.getResourceAsStream(SOURCE))) {
            Files.copy(source, folder.resolve(SOURCE));
        }
        Program.of("mpicc", "-O2", "-o", "collective", SOURCE).in(folder).run().expect(0);
        return folder.resolve("collective");
    }

    private static Sample run(Path program, int ranks, List<?> arguments) throws IOException, InterruptedException {
        Program mpirun =
                Program.of("mpirun", "--allow-run-as-root", "--oversubscribe", "-n", ranks, program, arguments);
        Options.of(PARAMETERS).words().forEach((key, value) -> mpirun.env("OMPI_MCA_" + key, value));
        ResultLine result = ResultLine.parse(mpirun.run().expect(0).output().replace('\n', ' '));
        return Sample.timed(result.number("operations"), result.number("nanos"), result.number("cpu_nanos"));
    }
}
