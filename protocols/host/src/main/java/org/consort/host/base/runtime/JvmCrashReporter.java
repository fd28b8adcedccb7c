package org.consort.host.base.runtime;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Reports the end of this JVM through a small child process, {@link CrashReporterProcess}, to which it is connected by
 * a pipe. The operating system closes the pipe when this JVM ends for whatever reason, and the child process can still
 * read everything that was written before.
 *
 * <p>The child process is started for the first report, and is restarted if it exits, but at most once per restart
 * interval. While it is not running, {@link #set} throws an exception, but keeps the report for the next child process.
 * The child process exits some seconds after the last node has closed.
 */
final class JvmCrashReporter implements CrashReporter {

    /** The single instance for this JVM. All nodes in the JVM share it, because they end together. */
    static final JvmCrashReporter INSTANCE =
            new JvmCrashReporter(TimeUnit.MINUTES.toNanos(1), TimeUnit.SECONDS.toNanos(10));

    private static final Logger LOG = PlainTextLogger.of(JvmCrashReporter.class);

    private static final Pattern ADDRESS = Pattern.compile(".{1,255}:\\d{1,5}");

    /**
     * How long a write to the pipe may block. A pipe buffers 64 KiB on Linux, so a write blocks only if the child
     * process is stopped.
     */
    private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The time after which a report that was due is assumed to have been sent, if necessary by a restarted child
     * process.
     */
    private static final long SENDING_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The time that a new child process may take until it reads its input, even on a busy computer. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long restartNanos;
    private final long unusedNanos;
    private final Map<String, byte[]> reports = new TreeMap<>();
    /**
     * The keys of the reports that are due to be sent. Each has the time until which a restarted child process must
     * send the report again.
     */
    private final Map<String, Long> due = new TreeMap<>();

    private Optional<Process> reporter = Optional.empty();
    private long startedNanos;
    private String failure = "";
    private int nodes;

    /**
     * Creates a reporter whose child process starts at most once per {@code restartNanos}, and exits when no node has
     * been open for {@code unusedNanos}.
     */
    JvmCrashReporter(long restartNanos, long unusedNanos) {
        this.restartNanos = restartNanos;
        this.unusedNanos = unusedNanos;
        this.startedNanos = System.nanoTime() - restartNanos;
    }

    @Override
    public synchronized void nodeOpened() {
        nodes++;
    }

    /** Unregisters a node. The child process does not exit at once, because the next node may be opened soon. */
    @Override
    public synchronized void nodeClosed() {
        nodes--;
        endIfUnused();
    }

    private void endIfUnused() {
        if (nodes == 0) {
            CompletableFuture.delayedExecutor(unusedNanos, TimeUnit.NANOSECONDS).execute(this::endUnused);
        }
    }

    private synchronized void endUnused() {
        if (nodes > 0 || reporter.isEmpty()) {
            return;
        }
        try {
            reporter.get().getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("the crash reporter has exited", e);
        }
        reporter = Optional.empty();
        reports.clear();
        due.clear();
        startedNanos = System.nanoTime() - restartNanos;
    }

    @Override
    public synchronized void prepare() {
        if (reporter.isEmpty()) {
            try {
                start();
            } catch (IOException e) {
                LOG.debug("no crash reporter; setting the first report will fail for the same reason", e);
            }
        }
    }

    @Override
    public synchronized void set(String key, List<String> addresses, byte[] message) throws IOException {
        if (addresses.isEmpty()
                || addresses.size() > CrashReporterProcess.ADDRESS_LIMIT
                || message.length > CrashReporterProcess.MESSAGE_LIMIT_BYTES
                || !addresses.stream()
                        .allMatch(address -> ADDRESS.matcher(address).matches())) {
            throw new IllegalArgumentException("expected 1 to " + CrashReporterProcess.ADDRESS_LIMIT
                    + " addresses HOST:PORT and at most " + CrashReporterProcess.MESSAGE_LIMIT_BYTES
                    + " bytes, but got "
                    + addresses + ", " + message.length + " bytes");
        }
        byte[] report = encode(key, addresses, message);
        reports.put(key, report);
        if (reporter.isPresent()) {
            write(reporter.get(), report);
        } else {
            start();
        }
    }

    @Override
    public synchronized void remove(String key) {
        if (reports.remove(key) == null || reporter.isEmpty()) {
            return;
        }
        try {
            command(reporter.get(), key, CrashReporterProcess.REMOVE);
        } catch (IOException e) {
            LOG.debug("the crash reporter that held the report has exited", e);
        }
    }

    @Override
    public synchronized void send(String key) {
        if (!reports.containsKey(key)) {
            return;
        }
        forgetSent();
        due.put(key, System.nanoTime() + SENDING_NANOS);
        if (reporter.isPresent()) {
            try {
                command(reporter.get(), key, CrashReporterProcess.SEND);
            } catch (IOException e) {
                LOG.debug("the crash reporter exited before it sent the report; its replacement will send it", e);
            }
        }
    }

    private void forgetSent() {
        long now = System.nanoTime();
        List<String> sent = due.entrySet().stream()
                .filter(each -> each.getValue() - now < 0)
                .map(Map.Entry::getKey)
                .toList();
        sent.forEach(due::remove);
        sent.forEach(reports::remove);
    }

    private void command(Process process, String key, byte what) throws IOException {
        write(process, encode(key, List.of(), new byte[] {what}));
    }

    private void start() throws IOException {
        long waitNanos = startedNanos + restartNanos - System.nanoTime();
        if (waitNanos > 0) {
            throw new IOException("no crash reporter is running: " + failure + "; next attempt in "
                    + TimeUnit.NANOSECONDS.toSeconds(waitNanos) + " s");
        }
        startedNanos = System.nanoTime();
        try {
            Process process = launch();
            reporter = Optional.of(process);
            for (byte[] report : reports.values()) {
                write(process, report);
            }
            for (String key : due.keySet()) {
                command(process, key, CrashReporterProcess.SEND);
            }
            endIfUnused();
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
            restartLater();
            throw e;
        }
    }

    private Process launch() throws IOException {
        if (ProcessHandle.current().pid() == 1) {
            throw new IOException(
                    "a crash of this process cannot be reported: it has process ID 1, so all other processes"
                            + " in its container exit with it; start it from a shell script (without exec) that waits"
                            + " for a second after it exits");
        }
        Path program = copyProgram();
        try {
            Process process = builder(program).start();
            process.onExit().thenRun(() -> ended(process, program));
            return process;
        } catch (IOException e) {
            Files.deleteIfExists(program);
            throw new IOException(
                    "cannot start the crash reporter; check that the Java installation has bin/java, and check"
                            + " the process limit: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Copies the reporter's classes to a temporary jar, because a child process can't use the class path of a bundle. A
     * jar is safer than a directory: the child process keeps it open and deletes it, so that another user can't inject
     * classes by creating a file with the same name.
     */
    private static Path copyProgram() throws IOException {
        try {
            Path program =
                    Files.createTempFile("consort-crash-reporter", ".jar").toAbsolutePath();
            try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(program))) {
                for (Class<?> part : CrashReporterProcess.class.getNestMembers()) {
                    String name = part.getName().replace('.', '/') + ".class";
                    jar.putNextEntry(new ZipEntry(name));
                    try (InputStream bytes = part.getResourceAsStream('/' + name)) {
                        Objects.requireNonNull(bytes, name).transferTo(jar);
                    }
                }
            }
            return program;
        } catch (IOException e) {
            throw new IOException("cannot write the crash reporter's program; check java.io.tmpdir: " + e, e);
        }
    }

    private static ProcessBuilder builder(Path program) {
        Path home = Path.of(System.getProperty("java.home")).toAbsolutePath();
        ProcessBuilder builder = new ProcessBuilder(
                home.resolve("bin").resolve("java").toString(),
                "-XX:+IgnoreUnrecognizedVMOptions",
                // Maps the JDK's class archive at its default address, so that its memory is shared with other JVMs and
                // not copied to a random address. This saves 7 MiB.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // Disables the JIT compiler, because no code in the reporter runs often enough to benefit from it.
                "-Xint",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Xshare:auto",
                "-Xmx16m",
                // Disables caching of failed DNS lookups, because a name that was unknown may resolve at the next
                // attempt.
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-cp",
                program.toString(),
                CrashReporterProcess.class.getName(),
                program.toString());
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        // The child process can outlive this process by some seconds. It must not keep a file system from being
        // unmounted, or keep this process's output streams open.
        return builder.directory(home.getRoot().toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /**
     * Writes all bytes to the child process. If that fails or times out, kills the process, so that it can't send an
     * outdated report.
     */
    private void write(Process process, byte[] bytes) throws IOException {
        long startingNanos = startedNanos + START_NANOS - System.nanoTime();
        CompletableFuture<Void> written = new CompletableFuture<>();
        written.orTimeout(Math.max(WRITE_NANOS, startingNanos), TimeUnit.NANOSECONDS)
                .exceptionally(late -> {
                    process.toHandle().destroyForcibly();
                    return null;
                });
        try {
            OutputStream pipe = process.getOutputStream();
            pipe.write(bytes);
            pipe.flush();
        } catch (IOException e) {
            process.toHandle().destroyForcibly();
            throw new IOException(
                    "the crash reporter has exited, or did not read its input in time; it is being replaced", e);
        } finally {
            written.complete(null);
        }
    }

    private synchronized void ended(Process process, Path program) {
        // The child process deletes this file itself, unless it has exited too early.
        program.toFile().delete();
        if (reporter.filter(process::equals).isEmpty()) {
            return;
        }
        failure = "process " + process.pid() + " exited with status " + process.exitValue();
        LOG.debug("{}", failure);
        reporter = Optional.empty();
        restartLater();
    }

    private void restartLater() {
        long waitNanos = startedNanos + restartNanos - System.nanoTime();
        CompletableFuture.delayedExecutor(Math.max(0, waitNanos), TimeUnit.NANOSECONDS)
                .execute(this::restart);
    }

    private synchronized void restart() {
        forgetSent();
        if (reporter.isPresent() || reports.isEmpty()) {
            return;
        }
        try {
            start();
        } catch (IOException e) {
            LOG.debug("no crash reporter; setting the next report will fail for the same reason", e);
        }
    }

    /**
     * Encodes a report for the pipe. A report without addresses is a command that applies to the earlier report with
     * the same key.
     */
    private static byte[] encode(String key, List<String> addresses, byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream output = new DataOutputStream(bytes);
        output.writeUTF(key);
        output.writeInt(addresses.size());
        for (String address : addresses) {
            output.writeUTF(address);
        }
        output.writeInt(message.length);
        output.write(message);
        return bytes.toByteArray();
    }
}
