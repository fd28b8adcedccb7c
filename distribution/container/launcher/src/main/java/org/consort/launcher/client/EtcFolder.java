package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.internal.osgi.ConfigurationText;
import org.consort.spi.Settings;

/**
 * The files in the {@code etc} folder of a home. Each call reads them again.
 *
 * @param home the folder that contains {@code etc}
 */
public record EtcFolder(Path home) {

    private static final String SUFFIX = ".cfg";
    private static final String FRAMEWORK = "container.properties";
    private static final String DATA = "consort.data";

    /** Whether this home has an {@code etc} folder. */
    public boolean exists() {
        return Files.isDirectory(folder());
    }

    /**
     * Returns the settings of a configuration that have a value; empty if its file does not exist. A mistake in the
     * file causes no exception, because a running container keeps its last valid settings, and must stay operable.
     */
    public Map<String, String> read(String pid) throws IOException {
        Map<String, String> all = Files.exists(file(pid)) ? text(pid).values() : new TreeMap<>();
        all.entrySet().removeIf(each -> each.getValue().isEmpty() || Settings.isContainerKey(each.getKey()));
        return all;
    }

    /** Reads the file of a configuration, with the variables that a container started from here would have. */
    public ConfigurationText text(String pid) throws IOException {
        Map<String, String> variables = systemVariables();
        if (Files.isReadable(folder().resolve(FRAMEWORK))) {
            variables.putAll(framework().values());
        }
        return parse(file(pid), variables);
    }

    /** Reads {@code container.properties}. */
    public ConfigurationText framework() throws IOException {
        return parse(folder().resolve(FRAMEWORK), systemVariables());
    }

    /**
     * Returns the values of {@code container.properties}, which may use these variables and the system properties.
     *
     * @throws IOException if the file can't be read, or has a mistake
     */
    public Map<String, String> frameworkValues(Map<String, String> variables) throws IOException {
        ConfigurationText framework = parse(folder().resolve(FRAMEWORK), variables);
        Optional<String> mistake = framework.mistake();
        if (mistake.isPresent()) {
            throw new IOException(folder().resolve(FRAMEWORK) + " " + mistake.get());
        }
        return framework.values();
    }

    /** Returns the data directory of a container that is started from here. */
    public Path dataDirectory() throws IOException {
        Map<String, String> variables = systemVariables();
        variables.putAll(frameworkValues(variables));
        return dataDirectory(variables);
    }

    /** Returns the data directory of a container with these properties of the framework. */
    public Path dataDirectory(Map<String, String> framework) {
        return home.resolve(framework.getOrDefault(DATA, System.getProperty(DATA, "data")))
                .normalize();
    }

    private Map<String, String> systemVariables() throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (String option : ContainerProcess.userOptions(home)) {
            String[] parts = option.split("=", 2);
            if (option.startsWith("-D") && parts.length == 2) {
                variables.put(parts[0].substring(2), parts[1]);
            }
        }
        variables.put("consort.home", home.toAbsolutePath().toString());
        variables.put("env:CONSORT_HOME", home.toAbsolutePath().toString());
        return variables;
    }

    private static ConfigurationText parse(Path file, Map<String, String> variables) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException(file + " can't be read: check its owner and permissions");
        }
        return new ConfigurationText(
                TextFile.read(file), name -> variables.getOrDefault(name, System.getProperty(name)));
    }

    /** Returns the sorted configuration PIDs (persistent identities) that begin with this prefix. */
    public List<String> startingWith(String prefix) throws IOException {
        if (!exists()) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix) && name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    /** Sets keys in a file, and keeps its other lines, including comments. */
    public void set(String pid, Map<String, String> values) throws IOException {
        Path file = file(pid);
        List<String> lines =
                new ArrayList<>(Files.exists(file) ? TextFile.read(file).lines().toList() : List.of());
        values.forEach((key, value) -> {
            // Prefer the line that sets the key to an example in a comment, so that the key is not repeated.
            int at = indexOf(lines, "\\s*" + Pattern.quote(key) + "[\\s=:].*");
            at = at < lines.size() ? at : indexOf(lines, "#+ *" + Pattern.quote(key) + " *=.*");
            if (at == lines.size()) {
                lines.add("");
            }
            lines.set(at, key + " = " + value);
        });
        Files.write(file, lines);
    }

    private static int indexOf(List<String> lines, String pattern) {
        return (int) lines.stream().takeWhile(line -> !line.matches(pattern)).count();
    }

    /**
     * Returns a client for the HTTP API, or empty if the API is not configured. The client sends no token, because
     * another user may be listening on the port.
     */
    public Optional<ApiClient> api() throws IOException {
        Map<String, String> http = read("org.consort.http");
        if (!Files.exists(file("org.consort.http"))) {
            return Optional.empty();
        }
        String host = http.getOrDefault("host", "127.0.0.1");
        if (host.equals("0.0.0.0") || host.equals("::")) {
            host = "127.0.0.1";
        }
        String port = http.getOrDefault("port", "7880");
        String address = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        return Optional.of(new ApiClient(address));
    }

    private Path file(String pid) {
        return folder().resolve(pid + SUFFIX);
    }

    private Path folder() {
        return home.resolve("etc");
    }
}
