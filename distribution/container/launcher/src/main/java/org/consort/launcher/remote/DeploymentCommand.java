package org.consort.launcher.remote;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.launcher.client.CommandLine;
import org.consort.launcher.client.JsonText;

/** What {@code feature install}, {@code update} and {@code remove} add to other commands: they send files, and print progress. */
final class DeploymentCommand {

    private static final int MOST_SECONDS = 3600;

    private final CommandLine line;
    private final Map<String, Object> bound;
    private String last = "";

    DeploymentCommand(CommandLine line, Map<String, Object> bound) {
        this.line = line;
        this.bound = bound;
    }

    static boolean handles(Command command) {
        return command.request().contains("progress=true");
    }

    String path(Command command) {
        Map<String, Object> values = new HashMap<>(bound);
        values.computeIfPresent("--dry-run", (name, flag) -> true);
        // An empty condition selects all members.
        line.value("--where").ifPresent(condition -> values.put("--where", condition));
        line.number("--timeout", 1, MOST_SECONDS).ifPresent(seconds -> values.put("--timeout", seconds * 1000));
        return command.path(values);
    }

    Optional<byte[]> body() throws IOException {
        if (!(bound.get("FILE") instanceof String file)) {
            return Optional.empty();
        }
        List<String> repositories = line.values("--repository").stream()
                .flatMap(each -> List.of(each.strip().split("\\s*,\\s*")).stream())
                .toList();
        return Optional.of(new FeatureZip(Path.of(file), repositories, this::print).bytes());
    }

    /** Handles a line of the response. */
    void receive(String text) {
        if (fields(text).get("progress") instanceof String progress) {
            print(progress);
        } else {
            last = text;
        }
    }

    /**
     * Prints the result, after the last line.
     *
     * @throws IllegalStateException if the deployment has not succeeded
     */
    void finish() {
        Map<?, ?> result = fields(last);
        if (!(result.get("summary") instanceof String summary)) {
            throw new IllegalStateException(
                    result.get("detail") instanceof String detail
                            ? detail
                            : "the connection was closed before the deployment ended; 'consort feature history' shows its result");
        }
        if (line.has("--json")) {
            System.out.println(last);
        }
        if (!Boolean.TRUE.equals(result.get("succeeded"))) {
            throw new IllegalStateException(summary);
        }
        print(summary);
    }

    private void print(String progress) {
        if (!progress.isEmpty() && !line.has("--json")) {
            System.out.println(progress);
        }
    }

    private static Map<?, ?> fields(String text) {
        try {
            return JsonText.read(text) instanceof Map<?, ?> fields ? fields : Map.of();
        } catch (IllegalArgumentException e) {
            // The connection was closed in the middle of a line.
            return Map.of();
        }
    }
}
