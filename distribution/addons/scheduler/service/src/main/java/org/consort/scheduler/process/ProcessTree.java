package org.consort.scheduler.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consort.internal.FileTrees;

/**
 * A snapshot of a command's processes, as read from Linux's {@code /proc}: the descendants of the command's guard, and
 * the other processes in the guard's session. With a PID namespace, these are all of the command's processes. Zombies
 * are omitted.
 */
record ProcessTree(List<Path> processes) {

    private static final Path PROC = Path.of("/proc");

    /**
     * The relevant fields of the {@code stat} file of a process or thread.
     *
     * @param state the one-letter code of its state
     */
    private record Stat(Path process, long pid, String state, long parent, long session) {

        /** Reads the {@code stat} file of a process. Returns empty if the process has ended. */
        static Optional<Stat> of(Path process) {
            try {
                String text = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
                String[] fields = text.substring(text.lastIndexOf(") ") + 2).split(" ", 5);
                return fields.length < 5
                        ? Optional.empty()
                        : Optional.of(new Stat(
                                process,
                                Long.parseLong(text.substring(0, text.indexOf(' '))),
                                fields[0],
                                Long.parseLong(fields[1]),
                                Long.parseLong(fields[3])));
            } catch (IOException | IndexOutOfBoundsException e) {
                return Optional.empty();
            }
        }

        boolean isDead() {
            return state.equals("Z") || state.equals("X");
        }
    }

    /**
     * Lists the processes under a session leader, without the guard.
     *
     * @param hasNamespace whether the guard is a child of the leader, rather than the leader itself
     */
    static ProcessTree under(long leader, boolean hasNamespace) throws IOException {
        Map<Long, List<Stat>> children = new HashMap<>();
        Deque<Stat> open = new ArrayDeque<>();
        for (Path process : FileTrees.list(PROC)) {
            if (Character.isDigit(process.getFileName().toString().charAt(0))) {
                Stat.of(process)
                        .ifPresent(stat -> (stat.session() == leader
                                        ? open
                                        : children.computeIfAbsent(stat.parent(), none -> new ArrayList<>()))
                                .add(stat));
            }
        }
        List<Path> found = new ArrayList<>();
        for (Stat next = open.poll(); next != null; next = open.poll()) {
            open.addAll(Objects.requireNonNullElse(children.remove(next.pid()), List.of()));
            boolean isGuard = next.pid() == leader || hasNamespace && next.parent() == leader;
            if (!isGuard && !threads(next.process()).isEmpty()) {
                found.add(next.process());
            }
        }
        return new ProcessTree(found);
    }

    /**
     * Returns the live threads of a process. All threads are checked, because a process whose main thread has ended may
     * still have other threads.
     */
    private static List<Stat> threads(Path process) {
        try {
            return FileTrees.list(process.resolve("task")).stream()
                    .flatMap(thread -> Stat.of(thread).stream())
                    .filter(thread -> !thread.isDead())
                    .toList();
        } catch (IOException | UncheckedIOException hasEnded) {
            return List.of();
        }
    }

    /** Returns true if all threads of all processes are stopped. */
    boolean isStopped() {
        return processes.stream()
                .flatMap(process -> threads(process).stream())
                .allMatch(thread -> thread.state().equalsIgnoreCase("T"));
    }

    /** Returns the files that are open or memory-mapped for writing, with the paths at which the processes see them. */
    List<Path> filesBeingWritten() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path process : processes) {
            try {
                addOpenFiles(process, files);
                // The fields are the addresses, the permissions, the offset, the device, the inode, and the path.
                new String(Files.readAllBytes(process.resolve("maps")), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> line.split(" +", 6))
                        .filter(fields -> fields.length == 6 && fields[1].matches(".w.s"))
                        .forEach(fields -> files.add(Path.of(fields[5])));
            } catch (IOException | UncheckedIOException | InvalidPathException e) {
                if (!threads(process).isEmpty()) {
                    throw new IOException(
                            "can't see which files process " + process.getFileName() + " writes: " + e, e);
                }
            }
        }
        return files;
    }

    private static void addOpenFiles(Path process, List<Path> files) throws IOException {
        for (Path descriptor : FileTrees.list(process.resolve("fd"))) {
            try {
                // The permissions of the link show how the file was opened.
                if (Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.OWNER_WRITE)) {
                    files.add(Files.readSymbolicLink(descriptor));
                }
            } catch (NoSuchFileException wasClosed) {
                // The descriptor was closed in the meantime, which can happen if the process is not stopped.
            }
        }
    }
}
