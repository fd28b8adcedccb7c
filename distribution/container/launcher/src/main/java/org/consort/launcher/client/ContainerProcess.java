package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the process of a container by its home. */
public final class ContainerProcess {

    private ContainerProcess() {}

    /** Returns the container that runs in this home, or empty if there is none. */
    public static Optional<ProcessHandle> in(Path home) throws IOException {
        Path file = home.resolve("run/consort.pid");
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        String pid = Files.readString(file).trim();
        return pid.matches("\\d{1,18}")
                ? ProcessHandle.of(Long.parseLong(pid))
                        .filter(ContainerProcess::isContainer)
                        .filter(process -> worksIn(home, process))
                : Optional.empty();
    }

    /** The pid may belong to another process by now. Where the system does not reveal the command of a process, the pid file is trusted. */
    private static boolean isContainer(ProcessHandle process) {
        return process.isAlive()
                && !isZombie(process)
                && process.info()
                        .commandLine()
                        .map(line -> line.contains("consort-launcher") || line.contains("bin/consort run"))
                        .orElse(true);
    }

    /** The working directory of a container is its home. Where the system does not reveal it, the pid file is trusted. */
    private static boolean worksIn(Path home, ProcessHandle process) {
        try {
            return Files.isSameFile(home, Path.of("/proc/" + process.pid() + "/cwd"));
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Whether it is a zombie: it has ended, but its parent has not collected its exit status. In a Linux container
     * without an init process, nobody may ever do that.
     */
    private static boolean isZombie(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/status"))
                    .contains("\nState:\tZ");
        } catch (IOException e) {
            return false;
        }
    }
}
