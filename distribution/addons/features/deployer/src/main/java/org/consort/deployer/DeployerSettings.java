package org.consort.deployer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.internal.PrivateFile;
import org.consort.internal.osgi.ConfigurationVersion;
import org.consort.spi.Settings;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;

/** The node's settings for features. All of them are optional. */
final class DeployerSettings {

    static final String PID = "org.consort.features";

    private static final List<String> KNOWN = List.of("repositories", "truststore", "password");
    private static final URI CENTRAL = URI.create("https://repo.maven.apache.org/maven2/");

    private final Settings settings;
    private final Path home;

    /**
     * Checks the names of the settings.
     *
     * @param home the directory against which relative paths are resolved
     * @throws IllegalArgumentException if a setting is unknown
     */
    DeployerSettings(Map<String, Object> values, Path home) {
        Map<String, String> texts = new HashMap<>();
        values.forEach((name, value) ->
                texts.put(name, value instanceof String[] several ? String.join(",", several) : value.toString()));
        this.settings = new Settings(PID, texts).allow(KNOWN);
        this.home = home;
    }

    /**
     * Reads the current settings directly from Config Admin. Config Admin notifies components asynchronously, so a
     * component's own copy of the settings could still lack the truststore when the first feature arrives.
     */
    static DeployerSettings read(ConfigurationAdmin admin, BundleContext context) throws IOException {
        Map<String, Object> values = FeatureConfigurations.list(admin, "(service.pid=" + PID + ")").stream()
                .findFirst()
                .<Map<String, Object>>map(found -> Map.copyOf(
                        ConfigurationVersion.checkedSettings(context, FrameworkUtil.asMap(found.getProperties()))))
                .orElse(Map.of());
        return new DeployerSettings(values, home(context));
    }

    static Path home(BundleContext context) {
        return Path.of(Objects.requireNonNullElse(context.getProperty("consort.home"), ""));
    }

    boolean isSameAs(DeployerSettings other) {
        return settings.values().equals(other.settings.values());
    }

    /** Throws the reason if a repository or the truststore can't be used. Contacts no repository. */
    void validate() {
        repositories().forEach(MavenRepositories::check);
        signatures();
    }

    /** Returns the Maven repositories, in the order in which they are searched. */
    List<URI> repositories() {
        if (!settings.values().containsKey("repositories")) {
            return List.of(
                    Path.of(System.getProperty("user.home"), ".m2", "repository")
                            .toUri(),
                    CENTRAL);
        }
        return Stream.of(settings.text("repositories", "").split("[,\\s]+"))
                .filter(each -> !each.isEmpty())
                .map(URI::create)
                .toList();
    }

    /** Returns the verifier of jar signatures, if a truststore is configured. */
    Optional<JarSignatures> signatures() {
        String truststore = settings.text("truststore", "");
        String passwordFile = settings.text("password", "");
        if (truststore.isEmpty()) {
            return Optional.empty();
        }
        String password = passwordFile.isEmpty() ? "" : PrivateFile.read(home.resolve(passwordFile));
        return Optional.of(JarSignatures.trusting(home.resolve(truststore), password.strip()));
    }
}
