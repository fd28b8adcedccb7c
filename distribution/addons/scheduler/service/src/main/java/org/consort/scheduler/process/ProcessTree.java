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
 * The processes of a command at one moment, as {@code /proc} of Linux shows them: the descendants of its guard, and the
 * others in the guard's session. In a PID namespace, those are all. Zombies are left out.
 */
record ProcessTree(List<Path> processes) {

    private static final Path PROC = Path.of("/proc");

    /** @param state one letter */
    private record Stat(Path process, long pid, String state, long parent, long session) {

        /** Empty if the process has ended. */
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

    /** @param hasNamespace whether the guard is the child of this process, rather than the process itself */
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

    /** A process whose first thread has ended may still have others. */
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

    /** Whether no thread can run. */
    boolean isStopped() {
        return processes.stream()
                .flatMap(process -> threads(process).stream())
                .allMatch(thread -> thread.state().equalsIgnoreCase("T"));
    }

    /** The files that are open or mapped for writing, by the paths under which the processes see them. */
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
                // The process is not stopped.
            }
        }
    }
}
