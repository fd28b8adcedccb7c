package org.consort.testkit.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs coverage-guided fuzzing with Jazzer in a separate process. Jazzer must be on the class path. Inputs that reach
 * new code are kept and mutated further. By default, the tests fuzz only briefly; {@code -Dconsort.fuzz=SECONDS} makes
 * them run longer.
 */
public final class Fuzzing {

    /**
     * The requested fuzzing time in seconds, or zero for the short run of a normal build, which takes a few seconds.
     */
    private static final int SECONDS = Integer.getInteger("consort.fuzz", 0);

    private static final int TRIES = 100_000;
    private static final int BUILD_SECONDS = 30;
    private static final int STARTUP_SECONDS = 300;

    private Fuzzing() {}

    /**
     * Fuzzes a target: a public class with {@code public static void fuzzerTestOneInput(byte[])}. An exception is a
     * failure, and so is an input that takes too long or too much memory. Fuzzing starts from the files in
     * {@code src/test/resources/fuzz/NAME}, and writes new inputs to {@code target/fuzz/NAME}.
     *
     * @throws AssertionError if the target fails; the message contains the failing input
     */
    public static void survives(Class<?> target) {
        survives(target, TRIES);
    }

    /** Fuzzes a target like {@code survives(Class)}, but tries the given number of inputs in a normal build. */
    public static void survives(Class<?> target, int tries) {
        Path found = Path.of("target", "fuzz", target.getSimpleName());
        Path kept = Path.of("src", "test", "resources", "fuzz", target.getSimpleName());
        try {
            Files.createDirectories(found);
            Path log = found.resolveSibling(target.getSimpleName() + ".log");
            Process process = new ProcessBuilder(command(target, tries, found, kept))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            boolean ended = process.waitFor(SECONDS + BUILD_SECONDS + STARTUP_SECONDS, TimeUnit.SECONDS);
            if (!ended) {
                process.destroyForcibly();
            }
            String output = Files.readString(log, StandardCharsets.ISO_8859_1);
            if (!ended || process.exitValue() != 0) {
                throw new AssertionError(target.getName() + " crashed; see " + log + "\n" + last(output));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static String last(String output) {
        return output.substring(Math.max(0, output.length() - 4000));
    }

    private static List<String> command(Class<?> target, int tries, Path found, Path kept) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Keep Netty from using Unsafe, because Jazzer reports every use of Unsafe as a finding.
        command.addAll(List.of("-Dio.netty.noUnsafe=true", "-Xmx256m", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of("com.code_intelligence.jazzer.Jazzer", "--target_class=" + target.getName()));
        command.addAll(List.of("--instrumentation_includes=org.consort.**", "--reproducer_path=target/fuzz"));
        // A normal build uses a fixed seed and number of runs, so it tries the same inputs each time on any machine. A
        // longer run tries different inputs.
        command.addAll(
                SECONDS > 0
                        ? List.of("-max_total_time=" + SECONDS)
                        : List.of("-seed=1", "-runs=" + tries, "-max_total_time=" + BUILD_SECONDS));
        // The heap size limits the memory that an input may use. The limit on resident memory is disabled, because it
        // would also count the JVM's JIT compiler.
        command.addAll(List.of("-max_len=4096", "-timeout=10", "-rss_limit_mb=0"));
        command.addAll(List.of("-artifact_prefix=target/fuzz/", found.toString()));
        if (Files.isDirectory(kept)) {
            command.add(kept.toString());
        }
        return command;
    }
}
