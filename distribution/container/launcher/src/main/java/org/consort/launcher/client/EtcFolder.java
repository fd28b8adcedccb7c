package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files in the {@code etc} folder of a home. Each call reads them again.
 *
 * @param home the folder that contains {@code etc}
 */
public record EtcFolder(Path home) {

    private static final String SUFFIX = ".cfg";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:([^}]*)}");

    /** Whether this home has an {@code etc} folder. */
    public boolean exists() {
        return Files.isDirectory(folder());
    }

    /** Returns the settings of a configuration; empty if its file does not exist. */
    public Map<String, String> read(String pid) throws IOException {
        Map<String, String> all = new TreeMap<>();
        Path file = file(pid);
        if (Files.exists(file)) {
            Properties properties = TextFile.properties(file);
            properties.stringPropertyNames().forEach(key -> all.put(key, resolved(properties.getProperty(key, ""))));
        }
        return all;
    }

    /** Returns a value with its references to environment variables replaced, as the container does. */
    public static String resolved(String value) {
        return VARIABLE.matcher(value)
                .replaceAll(variable -> Matcher.quoteReplacement(System.getenv().getOrDefault(variable.group(1), "")))
                .trim();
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
            Pattern own = Pattern.compile("^#* *" + Pattern.quote(key) + " *=.*");
            int at = 0;
            while (at < lines.size() && !own.matcher(lines.get(at)).matches()) {
                at++;
            }
            if (at == lines.size()) {
                lines.add("");
            }
            lines.set(at, key + " = " + value);
        });
        Files.write(file, lines);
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
