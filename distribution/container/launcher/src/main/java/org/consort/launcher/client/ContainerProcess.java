package org.consort.launcher.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts and finds the process of a container. */
public final class ContainerProcess {

    /**
     * The default JVM options of a container. The JVM compiles later than by default, and optimises much later, which
     * shortens a start by a third and delays the compilation of hot code by a second. It also inlines less, because it
     * would otherwise compile the same code again for each layer of the stack. Garbage collection pauses have to be
     * short, because the other members wait for a paused member. The socket for {@code jcmd} must exist before the
     * first job starts, or it could not be hidden from that job.
     */
    private static final String JVM_OPTIONS = """
        -Xshare:auto -Xlog:cds=off -Xlog:cds+dynamic=off -XX:MaxGCPauseMillis=50 -XX:+StartAttachListener
        -XX:CompileThresholdScaling=6 -XX:Tier4InvocationThreshold=10000 -XX:Tier4MinInvocationThreshold=2500
        -XX:Tier4CompileThreshold=20000 -XX:Tier4BackEdgeThreshold=200000 -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000""";

    private static final String BASE_OPTION = "-Dconsort.base=";
    private static final String HOME_OPTION = "-Dconsort.home=";

    /**
     * Marks a container that {@code consort run} has started. Whoever ran that command is responsible for restarting
     * it.
     */
    public static final String SUPERVISED_OPTION = "-Dconsort.supervised=true";

    private ContainerProcess() {}

    /**
     * Returns the command that runs a container. The command's working directory must be the home. The
     * {@link #userOptions} override all other JVM options.
     */
    public static List<String> command(Path base, Path home, List<String> jvmOptions) throws IOException {
        List<String> command = new ArrayList<>();
        if (!"UTF-8".equals(System.getProperty("native.encoding"))) {
            // Force a UTF-8 locale, so that the arguments of jobs are UTF-8 regardless of the locale of the user who
            // starts the container.
            command.addAll(words("env LC_ALL=C.UTF-8"));
        }
        command.add(System.getProperty("java.home") + "/bin/java");
        command.addAll(words(JVM_OPTIONS));
        if (Runtime.version().feature() >= 24) {
            // Java 24 and later would otherwise warn about methods that Netty uses.
            command.addAll(words("--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"));
        }
        if (Files.isReadable(classArchive(base))) {
            command.add("-XX:SharedArchiveFile=" + classArchive(base));
        }
        command.addAll(jvmOptions);
        command.addAll(userOptions(home));
        command.addAll(List.of(BASE_OPTION + base, HOME_OPTION + home, "-jar", base + "/lib/consort-launcher.jar"));
        return command;
    }

    /** The JVM options in {@code etc/jvm.options}, followed by those in {@code CONSORT_OPTS}. */
    public static List<String> userOptions(Path home) throws IOException {
        Path file = home.resolve("etc/jvm.options");
        String saved = Files.exists(file) ? TextFile.read(file).replaceAll("(^|\\s)#.*", "") : "";
        return words(saved + " " + System.getenv().getOrDefault("CONSORT_OPTS", ""));
    }

    /** Returns the environment variables of a running container, or none if the operating system hides them. */
    public static Map<String, String> environment(ProcessHandle container) {
        return Stream.of(readProc(container.pid(), "environ").orElse("").split("\0"))
                .map(variable -> variable.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, second) -> first));
    }

    /** Returns true if the container's process was started with the {@link #SUPERVISED_OPTION}. */
    public static boolean isSupervised(ProcessHandle container) {
        return commandLine(container).orElse("").contains(SUPERVISED_OPTION);
    }

    /** The homes of the containers that run from a distribution, as far as this user can see their processes. */
    public static List<Path> homesOf(Path base) {
        Pattern options = Pattern.compile(
                Pattern.quote(BASE_OPTION + base) + "[\0 ]" + Pattern.quote(HOME_OPTION) + "([^\0]+?)[\0 ]-jar[\0 ]");
        return ProcessHandle.allProcesses()
                .map(process -> options.matcher(commandLine(process).orElse("")))
                .filter(Matcher::find)
                .map(found -> Path.of(found.group(1)))
                .distinct()
                .sorted()
                .toList();
    }

    private static Optional<String> commandLine(ProcessHandle process) {
        // Prefer /proc, because the JDK truncates long command lines.
        return readProc(process.pid(), "cmdline").or(() -> process.info().commandLine());
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    }

    /** The archive of loaded classes for this build of Java, which {@code consort prepare} creates. */
    public static Path classArchive(Path base) {
        String build = System.getProperty("java.vm.vendor") + System.getProperty("java.vm.version");
        return base.resolve("lib/classes-" + Integer.toUnsignedString(build.hashCode()) + ".jsa");
    }

    /** Starts a container in its own session, so that it outlives this terminal. Returns its process ID. */
    public static long start(Path base, Path home, List<String> jvmOptions) throws IOException {
        // Start the container through a shell, because a JVM with a child process takes 0.3 s longer to exit.
        // The trap does what nohup would, which can fail on macOS under tmux.
        List<String> command = new ArrayList<>(List.of("sh", "-c", """
        rm -f run/shell.sock run/handover
        [ ! -f log/console.log ] || mv -f log/console.log log/console.1.log
        trap '' HUP
        CONSORT_BACKGROUND=yes $(command -v setsid) "$@" >log/console.log 2>&1 </dev/null &
        echo $! >run/consort.pid
        echo $!""", "consort"));
        command.addAll(command(base, home, jvmOptions));
        ProcessBuilder shell =
                new ProcessBuilder(command).directory(home.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().put("CONSORT_HOME", home.toString());
        // Restore these variables for the container. bin/consort has renamed them so that they do not apply to the
        // launcher.
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            Optional.ofNullable(shell.environment().remove("CONSORT_" + name))
                    .ifPresent(value -> shell.environment().put(name, value));
        }
        try (BufferedReader output = shell.start().inputReader()) {
            return Long.parseLong(output.readLine());
        }
    }

    /** The last lines that a container in the background has printed. */
    public static String lastOutput(Path home) throws IOException {
        Path file = home.resolve("log/console.log");
        List<String> lines = Files.exists(file) ? TextFile.read(file).lines().toList() : List.of();
        return "last lines of " + file + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 12), lines.size()));
    }

    /**
     * Returns true if the home belongs to another user, so that the current user cannot access the container's pid file
     * and admin socket.
     */
    public static boolean isForeign(Path home) {
        return Files.isDirectory(home.resolve("run")) && !Files.isExecutable(home.resolve("run"));
    }

    /** Returns the container that runs in this home, or empty if there is none. */
    public static Optional<ProcessHandle> in(Path home) throws IOException {
        if (isForeign(home)) {
            throw new IOException(home + " belongs to another user: only its owner can reach the container");
        }
        Path file = home.resolve("run/consort.pid");
        // Read only a regular file. The home may belong to another user, who could make the pid file a named pipe that
        // blocks the read.
        String pid = Files.isRegularFile(file) && Files.isReadable(file)
                ? Files.readString(file).trim()
                : "";
        return pid.matches("\\d{1,18}")
                ? ProcessHandle.of(Long.parseLong(pid))
                        .filter(process -> isAlive(process.pid()) && isContainer(process, home))
                : Optional.empty();
    }

    /**
     * Returns true if the process is the container of this home. The check is needed because the process ID may have
     * been reused. If the operating system does not reveal the process's command, the pid file is trusted.
     */
    private static boolean isContainer(ProcessHandle process, Path home) {
        String expected = HOME_OPTION + home + " ";
        String command = commandLine(process).orElse(expected).replace('\0', ' ');
        try {
            // Linux shows no command while a process replaces its program, as a starting container does.
            return (command.isEmpty() || command.contains(HOME_OPTION))
                    && Files.isSameFile(home, Path.of("/proc/" + process.pid() + "/cwd"));
        } catch (IOException e) {
            return command.contains(expected);
        }
    }

    /**
     * Returns true if the process exists and is not a zombie. In a Linux container without an init process, a zombie
     * may never be reaped.
     */
    public static boolean isAlive(long pid) {
        return !readProc(pid, "status").orElse("").contains("\nState:\tZ")
                && ProcessHandle.of(pid).isPresent();
    }

    /** Waits at most this long for a condition, and returns whether it holds. */
    public static boolean await(Duration timeout, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
        }
        return true;
    }

    private static Optional<String> readProc(long pid, String name) {
        // Files.readAllBytes would read the first byte separately, and the content can change before the next read.
        try (InputStream in = Files.newInputStream(Path.of("/proc/" + pid, name))) {
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
