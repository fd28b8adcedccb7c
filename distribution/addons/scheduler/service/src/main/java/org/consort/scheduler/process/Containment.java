package org.consort.scheduler.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.internal.FileTrees;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.archive.Tar;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Isolates commands from the node and from each other. Each command runs under {@code guard.sh}, in its own PID, mount
 * and IPC namespaces. Thread-safe.
 */
public final class Containment {

    private static final Logger LOG = PlainTextLogger.of(Containment.class);
    private static final List<String> NAMESPACES =
            List.of("unshare", "--pid", "--ipc", "--kill-child", "--mount-proc", "--propagation=slave");
    private static final List<String> USER_NAMESPACE = List.of("--map-current-user", "--keep-caps");
    private static final Path SCRATCH = Path.of("/.consort");
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path folder;
    private final Supplier<Set<Path>> secrets;
    private final List<String> namespaces;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable Launcher launcher;
    private volatile boolean isOptional;

    /**
     * A method of starting guard processes, with or without namespaces.
     *
     * @param unshare the command-line words that precede the guard and create its namespaces; empty if namespaces are
     *     not available
     * @param failure the reason why namespaces are not available
     */
    public record Launcher(List<String> unshare, String failure, List<Path> hidden) {

        /** Returns true if the guard runs as process 1 of its own PID namespace. */
        boolean hasNamespaces() {
            return !unshare.isEmpty();
        }

        /** Returns the path at which the command sees its job's directory. */
        Path directory(Path real) {
            return hasNamespaces() ? Tar.JOB_DIRECTORY : real;
        }

        /** Returns the path at which the command sees its scratch directory. */
        public Path scratch(Path real) {
            return hasNamespaces() ? SCRATCH : real;
        }

        /**
         * Returns the process builder for a guard. The guard inherits the node's environment variables, except for
         * Consort's own variables, which may contain secrets.
         */
        ProcessBuilder guard(Path directory, Path scratch, String startScript, List<String> command)
                throws IOException {
            // Run the guard in its own session, so that Ctrl-C in the container's terminal does not interrupt it.
            List<String> words = new ArrayList<>(List.of("setsid"));
            words.addAll(unshare);
            // With -p, bash does not import options or functions from the environment.
            words.addAll(List.of(
                    "bash", "-pc", "eval \"$CONSORT_GUARD\"", "job-guard", directory.toString(), scratch.toString()));
            hidden.forEach(path -> words.add(path.toString()));
            words.add("--");
            words.addAll(command);
            ProcessBuilder builder = new ProcessBuilder(words).directory(scratch.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("CONSORT_"));
            builder.environment()
                    .put("CONSORT_START", "unset CONSORT_START\n" + startScript + "echo started\nexec \"$@\" >&2");
            try (InputStream script = Objects.requireNonNull(Containment.class.getResourceAsStream("guard.sh"))) {
                builder.environment().put("CONSORT_GUARD", new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
            return builder;
        }
    }

    /**
     * Creates an instance without starting any process.
     *
     * @param folder a directory for temporary files
     * @param secrets supplies the files and directories that commands must not see. They need not exist
     */
    public Containment(Path folder, Supplier<Set<Path>> secrets) {
        this(folder, secrets, NAMESPACES);
    }

    /** Creates an instance that creates the namespaces with the given command. */
    Containment(Path folder, Supplier<Set<Path>> secrets, List<String> namespaces) {
        this.folder = folder;
        this.secrets = secrets;
        this.namespaces = namespaces;
    }

    /** Sets whether commands may run if this machine cannot isolate them. By default, they may not. */
    public void allowUncontained(boolean isAllowed) {
        isOptional = isAllowed;
    }

    /**
     * Returns the launcher with the best isolation that works on this machine. The first call blocks while it probes
     * for namespace support.
     *
     * @throws IOException if there are no namespaces, unless that is {@linkplain #allowUncontained allowed}
     */
    public Launcher launcher() throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            Launcher known = launcher;
            if (known == null) {
                known = probe();
                launcher = known;
                limitation().ifPresent(text -> LOG.warn("{}", text));
                refusal().ifPresent(text -> LOG.error("this node {}", text));
            }
            if (refusal().isPresent()) {
                throw new IOException("it can't contain jobs, and 'uncontained' is not set (" + known.failure() + ")");
            }
            return new Launcher(known.unshare(), known.failure(), known.hasNamespaces() ? hidden() : List.of());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the reason why no command may run, if probing has shown that there are no namespaces. Does not block. */
    public Optional<String> refusal() {
        return failure()
                .filter(why -> !isOptional)
                .map(why -> "runs no jobs, because they can't get namespaces (" + why
                        + "), and could read this node's secrets. Allow namespaces ('Containment' in docs/guide/scheduler.md),"
                        + " or set 'uncontained = true' in the scheduler's configuration");
    }

    /** Returns a warning if commands run although this node cannot isolate them. Does not block. */
    public Optional<String> limitation() {
        return failure()
                .filter(why -> isOptional)
                .map(why -> "jobs are not contained, because they can't get namespaces (" + why
                        + "). They can read this node's secrets and other jobs' files, and a process that starts a session can outlive its job."
                        + " See 'Containment' in docs/guide/scheduler.md");
    }

    private Optional<String> failure() {
        return Optional.ofNullable(launcher)
                .filter(known -> !known.hasNamespaces())
                .map(Launcher::failure);
    }

    private Launcher probe() throws IOException, InterruptedException {
        String failure = "";
        // First try without a user namespace, then with one, because an unprivileged process needs it to create the
        // other namespaces.
        for (List<String> more : List.of(List.<String>of(), USER_NAMESPACE)) {
            Launcher tried = new Launcher(
                    Stream.concat(namespaces.stream(), more.stream()).toList(), "", List.of());
            Path scratch = Files.createTempDirectory(Files.createDirectories(folder), "probe-");
            try {
                Process guard = tried.guard(scratch, scratch, "", List.of("true"))
                        .redirectErrorStream(true)
                        .start();
                failure = Objects.requireNonNullElse(guard.inputReader().readLine(), "the guard has ended");
                guard.getOutputStream().close();
                guard.waitFor();
                if (failure.equals("started")) {
                    return tried;
                }
            } finally {
                FileTrees.delete(scratch);
            }
        }
        return new Launcher(List.of(), failure, List.of());
    }

    /**
     * Returns the real paths to hide from commands, omitting paths that are inside another hidden path. Paths in shared
     * memory are omitted too, because each command has its own shared memory.
     */
    private List<Path> hidden() throws IOException {
        Set<Path> real = new TreeSet<>();
        for (Path path : secrets.get()) {
            if (Files.exists(path)) {
                real.add(path.toRealPath());
            }
        }
        return real.stream()
                .filter(path -> !path.startsWith(SHARED_MEMORY)
                        && real.stream().noneMatch(other -> !other.equals(path) && path.startsWith(other)))
                .toList();
    }

    /**
     * Returns the reason why a job would not find its directory or its program on this machine, if any. Blocks if their
     * file systems hang.
     */
    public Optional<String> obstacle(JobSpec spec) throws IOException, InterruptedException {
        List<Path> hidden = launcher().hidden();
        Optional<Path> directory = spec.directory().map(Path::of);
        if (directory.isPresent() && !(Files.isDirectory(directory.get()) && Files.isExecutable(directory.get()))) {
            return Optional.of("it has no directory " + directory.get() + ", or may not enter it");
        } else if (directory.isPresent() && isHidden(directory.get(), hidden)) {
            return Optional.of(directory.get() + " is in the node's home, which jobs can't see");
        }
        String program = spec.command().get(0);
        String search = spec.environment().getOrDefault("PATH", System.getenv().getOrDefault("PATH", "/usr/bin:/bin"));
        for (String place : program.contains("/") ? new String[] {""} : search.split(":", -1)) {
            Path file = directory.orElse(Path.of("")).resolve(place).resolve(program);
            // Accept a program in the job's private directory without checking, because that directory does not exist
            // yet.
            if (!file.isAbsolute()
                    || file.startsWith(Tar.JOB_DIRECTORY)
                    || Files.isRegularFile(file) && Files.isExecutable(file) && !isHidden(file, hidden)) {
                return Optional.empty();
            }
        }
        return Optional.of("it has no program '" + program + "' that jobs may execute");
    }

    private static boolean isHidden(Path path, List<Path> hidden) throws IOException {
        return hidden.stream().anyMatch(path.toRealPath()::startsWith);
    }
}
