package org.consort.benchmarks.features;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consort.benchmarks.JGroupsStack;
import org.consort.benchmarks.MemberProcesses;
import org.consort.benchmarks.RunFolders;

/**
 * The entry point of {@code run features [PATTERN...] [k=v...]}. It checks the arguments, and starts the JVM that
 * measures. {@code docs/internals/benchmarks.md} explains the keys and the table.
 */
public final class FeatureBench {

    /** Both sides of a row get these flags. The inlining limits are those of {@code docs/operations/tuning.md}. */
    private static final List<String> FLAGS = List.of(
            "-XX:+AlwaysPreTouch",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:FreqInlineSize=100",
            "-XX:InlineSmallCode=1000",
            // CompilerLoad would miss the processor time of a compiler thread that ends.
            "-XX:-UseDynamicNumberOfCompilerThreads",
            // With the single thread that the pool has on two cores, Hazelcast's asynchronous calls are very slow.
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism="
                    + Math.max(2, Runtime.getRuntime().availableProcessors() - 1));

    private FeatureBench() {}

    /** Exits with 1 if a row failed, with 2 if the arguments are invalid. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        FeaturePlan plan;
        List<Section> sections;
        try {
            plan = FeaturePlan.of(List.of(arguments));
            sections = plan.select(Catalog.of(plan));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        if (plan.onlyLists()) {
            sections.forEach(section -> section.rows().forEach(row -> System.out.println(row.name())));
        } else {
            System.exit(measure(plan, List.of(arguments)));
        }
    }

    private static int measure(FeaturePlan plan, List<String> arguments) throws IOException, InterruptedException {
        // Durable groups and servers are measured with their logs on a disk.
        RunFolders folders = RunFolders.configured(true);
        folders.cleanUpAtExit();
        folders.create();
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags(plan, folders));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FeatureRun.class.getName()));
        command.addAll(arguments);
        File errors = folders.logs().resolve("features.err").toFile();
        if (new ProcessBuilder(command)
                        .inheritIO()
                        .redirectError(errors)
                        .start()
                        .waitFor()
                == 0) {
            return 0;
        }
        System.err.println("the run failed: see " + errors);
        return 1;
    }

    private static List<String> flags(FeaturePlan plan, RunFolders folders) {
        List<String> flags = new ArrayList<>(FLAGS);
        flags.addAll(JGroupsStack.JVM_FLAGS);
        flags.add("-Dbench.data=" + folders.data());
        flags.add("-Dbench.logs=" + folders.logs());
        flags.add("-Dbench.distribution=" + System.getProperty("bench.distribution", ""));
        flags.add("-Djava.io.tmpdir=" + folders.data());
        flags.addAll(plan.jvmFlags());
        return MemberProcesses.withCommonFlags(flags);
    }
}
