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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the end of this JVM by means of a small process at the other end of a pipe, {@link CrashReporterProcess}. The
 * operating system closes the pipe when this JVM ends, for whatever reason. What was written before is still read.
 *
 * <p>The process starts with the first report, and again when it has ended, but at most once in each restart interval.
 * Until then, {@link #set} throws an exception, but keeps the report for the next process. It ends some seconds after
 * the last node has closed.
 */
final class JvmCrashReporter implements CrashReporter {

    /** The instance of this JVM. All of its nodes share it, since they end together. */
    static final JvmCrashReporter INSTANCE =
            new JvmCrashReporter(TimeUnit.MINUTES.toNanos(1), TimeUnit.SECONDS.toNanos(10));

    private static final Logger LOG = LoggerFactory.getLogger(JvmCrashReporter.class);

    private static final Pattern ADDRESS = Pattern.compile(".{1,255}:\\d{1,5}");

    /**
     * For how long a write may block. A pipe has room for 64 KiB on Linux, so it blocks only if the process is stopped.
     */
    private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time, a report that was due has been sent, by the next process if need be. */
    private static final long SENDING_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** After this time, a new process reads, even on a busy computer. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long restartNanos;
    private final long unusedNanos;
    private final Map<String, byte[]> reports = new TreeMap<>();
    /** Keys of the reports that are due, and until when another process has to send them if this one ends. */
    private final Map<String, Long> due = new TreeMap<>();

    private Optional<Process> reporter = Optional.empty();
    private long startedNanos;
    private String failure = "";
    private int nodes;

    /**
     * Creates one whose process starts at most once in each restart interval, and ends when there was no node for this
     * long.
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

    /** The next node may be opened soon, so the process does not end at once. */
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
     * Another process can't see the class path of a bundle. This is a file and not a directory: the process keeps it
     * open, and deletes it. Whoever creates another one of the same name can't add classes to the process.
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
                // Shares the memory of the JDK's class archive with other JVMs instead of moving a copy to a random
                // address: saves 7 MiB.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // Nothing here runs often enough to be compiled.
                "-Xint",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Xshare:auto",
                "-Xmx16m",
                // A name that was unknown can be known at the next attempt.
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-cp",
                program.toString(),
                CrashReporterProcess.class.getName(),
                program.toString());
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        // It can outlive this process for some seconds, and must not keep a file system or the reader of an output
        // busy.
        return builder.directory(home.getRoot().toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** Writes all bytes, or ends the process, so that it sends nothing outdated. */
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
        // It has deleted this file, unless it ended too early.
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

    /** A report without addresses is a command for the one that was there. */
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
