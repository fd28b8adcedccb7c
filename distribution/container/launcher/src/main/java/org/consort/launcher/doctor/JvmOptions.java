package org.consort.launcher.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks the JVM options of a container, without starting a JVM with them. */
final class JvmOptions {

    private static final String REMEDY = "correct etc/jvm.options or CONSORT_OPTS";

    /** The JVM's own options, except those that make it open a file while it parses them. */
    private static final Pattern PARSED = Pattern.compile("-X(?!log|run|X:Flags=|X:VMOptionsFile=).*");

    /** The options whose value may be the next word. */
    private static final Pattern TAKES_VALUE = Pattern.compile("--[^=]+|-cp|-classpath|-p");

    private JvmOptions() {}

    static List<Finding> check(List<String> options) throws IOException, InterruptedException {
        String previous = "";
        for (String word : options) {
            if (!word.matches("[-@].*") && !TAKES_VALUE.matcher(previous).matches()) {
                return List.of(new Finding("the container can't start: '" + word + "' is not a JVM option", REMEDY));
            }
            previous = word;
        }
        List<String> own = options.stream().filter(PARSED.asMatchPredicate()).toList();
        return own.isEmpty() ? List.of() : parse(own);
    }

    private static List<Finding> parse(List<String> options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(options);
        // The JVM exits as soon as it parses this option, so it takes no heap and runs no code of the home's owner.
        command.add("-Xinternalversion");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() == 0) {
            return List.of();
        }
        String reason = output.replaceAll("(?s)Error: Could not create the Java Virtual Machine.*", "")
                .strip()
                .replaceAll("\\s+", " ");
        return List.of(new Finding("the container can't start with its JVM options: " + reason, REMEDY));
    }
}
