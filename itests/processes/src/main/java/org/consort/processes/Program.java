package org.consort.processes;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A command line and its environment. A test either {@linkplain #run runs} it to its end, or {@linkplain #start starts}
 * it as a node.
 */
public final class Program {

    private final ProcessBuilder builder = new ProcessBuilder().redirectError(Redirect.DISCARD);
    private long limitSeconds = 180;

    /** The exit code of a program, and its standard output and standard error. */
    public record Result(int code, String output) {

        /** Fails unless this is the exit code. */
        public Result expect(int wanted) {
            if (code != wanted) {
                throw new AssertionError("exit code " + code + " instead of " + wanted + ":\n" + output);
            }
            return this;
        }

        /** Fails unless the output contains this text. */
        public Result prints(String part) {
            if (!output.contains(part)) {
                throw new AssertionError("'" + part + "' is missing in:\n" + output);
            }
            return this;
        }
    }

    private Program() {}

    /**
     * A command and its arguments. A collection or an array stands for its elements. The developer's own
     * {@code CONSORT_HOME} is not inherited.
     */
    public static Program of(Object... words) {
        return new Program().prefix(words).unset("CONSORT_HOME");
    }

    /** A tool of the running JDK. */
    public static Program jdk(String tool, Object... arguments) {
        return of(Path.of(System.getProperty("java.home"), "bin", tool), arguments);
    }

    /** A JVM with the class path of this one. */
    public static Program java(List<String> options, Class<?> main, Object... arguments) {
        return jdk("java", options, "-cp", System.getProperty("java.class.path"), main.getName(), arguments);
    }

    /** Puts words before the command. */
    public Program prefix(Object... words) {
        builder.command().addAll(0, flatten(words).toList());
        return this;
    }

    private static Stream<String> flatten(Object word) {
        if (word instanceof Object[] array) {
            return Stream.of(array).flatMap(Program::flatten);
        }
        return word instanceof Collection<?> words ? flatten(words.toArray()) : Stream.of(word.toString());
    }

    /** Limits the number of file descriptors. */
    public Program limitOpenFiles(int count) {
        return prefix("sh", "-c", "ulimit -n " + count + "; exec \"$@\"", "sh");
    }

    /** Sets the working directory. */
    public Program in(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    /** Sets an environment variable. */
    public Program env(String name, Object value) {
        builder.environment().put(name, value.toString());
        return this;
    }

    /** Removes the environment variables whose names match. */
    public Program unset(String regex) {
        builder.environment().keySet().removeIf(name -> name.matches(regex));
        return this;
    }

    /** Reads standard input from a file. */
    public Program input(Path file) {
        builder.redirectInput(file.toFile());
        return this;
    }

    /** Appends a node's standard error to a file. By default, it is discarded. */
    public Program errorsTo(Path file) {
        builder.redirectError(Redirect.appendTo(file.toFile()));
        return this;
    }

    /** Appends all output of a node to a file. Such a node can't answer commands. */
    public Program outputTo(Path file) {
        builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(file.toFile()));
        return this;
    }

    /** Sets the time after which {@link #run} kills the program and fails. The default is three minutes. */
    public Program limitSeconds(long seconds) {
        limitSeconds = seconds;
        return this;
    }

    /** Runs the program to its end. */
    public Result run() throws IOException, InterruptedException {
        // Not a pipe, which a daemon that the program starts would hold open.
        Path file = Files.createTempFile("consort-test-", ".out");
        try (NodeProcess running = outputTo(file).start()) {
            boolean ended = running.process().waitFor(limitSeconds, TimeUnit.SECONDS);
            String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            if (!ended) {
                throw new AssertionError(builder.command() + " did not end:\n" + output);
            }
            return new Result(running.process().exitValue(), output);
        } finally {
            Files.delete(file);
        }
    }

    /** Starts a single process, which the caller must close. For several, use a {@link ProcessCluster}. */
    public NodeProcess start() throws IOException {
        return start(line -> {});
    }

    NodeProcess start(Consumer<String> listener) throws IOException {
        return new NodeProcess(builder.start(), listener);
    }
}
