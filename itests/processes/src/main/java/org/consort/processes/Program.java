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
 * A command line and its environment. A test either {@linkplain #run runs} it to completion, or {@linkplain #start
 * starts} it as a node.
 */
public final class Program {

    private final ProcessBuilder builder = new ProcessBuilder().redirectError(Redirect.DISCARD);
    private long limitSeconds = 180;

    /** The exit code of a program, and its standard output and standard error. */
    public record Result(int code, String output) {

        /** Asserts that the program exited with the given code, and returns this result. */
        public Result expect(int wanted) {
            if (code != wanted) {
                throw new AssertionError("exit code " + code + " instead of " + wanted + ":\n" + output);
            }
            return this;
        }

        /** Asserts that the output contains the given text, and returns this result. */
        public Result prints(String part) {
            if (!output.contains(part)) {
                throw new AssertionError("'" + part + "' is missing in:\n" + output);
            }
            return this;
        }
    }

    private Program() {}

    /**
     * Creates a program from a command and its arguments. A collection or an array is expanded into its elements. The
     * program does not inherit the developer's {@code CONSORT_HOME}.
     */
    public static Program of(Object... words) {
        return new Program().prefix(words).unset("CONSORT_HOME");
    }

    /** Creates a program that runs a tool of the current JDK, such as {@code java}. */
    public static Program jdk(String tool, Object... arguments) {
        return of(Path.of(System.getProperty("java.home"), "bin", tool), arguments);
    }

    /** Creates a program that runs a main class in a new JVM, with the class path of the current JVM. */
    public static Program java(List<String> options, Class<?> main, Object... arguments) {
        return jdk("java", options, "-cp", System.getProperty("java.class.path"), main.getName(), arguments);
    }

    /** Prepends the given words to the command line. */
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

    /** Removes the environment variables whose names match the regular expression. */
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

    /**
     * Appends a node's standard output and standard error to a file. A test then cannot read the node's responses to
     * commands.
     */
    public Program outputTo(Path file) {
        builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(file.toFile()));
        return this;
    }

    /** Sets the time after which {@link #run} kills the program and fails. The default is three minutes. */
    public Program limitSeconds(long seconds) {
        limitSeconds = seconds;
        return this;
    }

    /** Runs the program, waits until it exits, and returns its exit code and output. */
    public Result run() throws IOException, InterruptedException {
        // Collect the output in a file, because a daemon that the program starts would keep a pipe open.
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

    /**
     * Starts a single process, which the caller must close. To start several processes, use a {@link ProcessCluster}.
     */
    public NodeProcess start() throws IOException {
        return start(line -> {});
    }

    NodeProcess start(Consumer<String> listener) throws IOException {
        return new NodeProcess(builder.start(), listener);
    }
}
