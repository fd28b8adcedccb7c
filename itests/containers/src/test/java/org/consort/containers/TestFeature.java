package org.consort.containers;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import org.osgi.framework.Version;

/**
 * One version of a feature. It has a {@link org.consort.containers.load.plugin.Plugin} and two configurations that no
 * other version has, so a container's inventory shows exactly which version it runs.
 */
final class TestFeature {

    private final Path folder;
    private final String name;
    private final String version;

    /** The jars by their Maven coordinates. */
    private final Map<String, Path> bundles = new TreeMap<>();

    private final Map<String, Map<String, Object>> configurations = new TreeMap<>();
    private final Map<String, String> headers = new HashMap<>();
    private String[] classes = {"Plugin"};
    private String where = "";

    /** Creates a feature version whose files will be written to the folder. */
    TestFeature(Path folder, String name, int number) {
        this.folder = folder;
        this.name = name;
        this.version = "1.0." + number;
        headers.put("Bundle-SymbolicName", name);
        headers.put("Bundle-Version", version);
        headers.put("Import-Package", "org.osgi.framework,org.apache.felix.hc.api");
        bundles.put(id(), folder.resolve(name + "-" + version + ".jar"));
        configure("test." + name, Map.of("version", version, "only." + number, true));
        configure("test." + name + ".factory~" + number, Map.of("number", number));
    }

    /** Adds a bundle whose jar is in the folder, as {@code artifactId-version.jar}. */
    TestFeature bundle(String coordinates) {
        String[] parts = coordinates.split(":", -1);
        bundles.put(coordinates, folder.resolve(parts[1] + "-" + parts[2] + ".jar"));
        return this;
    }

    TestFeature configure(String pid, Map<String, Object> properties) {
        configurations.put(pid, new TreeMap<>(properties));
        return this;
    }

    /** Makes the plug-in import another package. */
    TestFeature importing(String packageName) {
        headers.merge("Import-Package", "," + packageName, String::concat);
        return this;
    }

    /** Makes the plug-in provide replicated services. */
    TestFeature providingRegisters() {
        classes = new String[] {"RegistersPlugin", "Plugin"};
        return importing(Jars.LOAD);
    }

    /** Makes the plug-in provide a model. */
    TestFeature providingModel() {
        classes = new String[] {"ModelPlugin", "Plugin"};
        return importing("org.consort,org.consort.spi,org.consort.spi.model");
    }

    /** Selects the members with this property, given as {@code KEY=VALUE}. */
    TestFeature where(String property) {
        where = property;
        return this;
    }

    String where() {
        return where;
    }

    String name() {
        return name;
    }

    String id() {
        return "org.example:" + name + ":" + version;
    }

    /** Returns the name that identifies this plug-in at a member, in the files that the plug-in reads and writes. */
    String plugin(TestHome home) {
        return home.folder().getFileName() + "-" + name + "-" + version;
    }

    /** Writes the plug-in's jar and the feature's document, and returns the document. */
    Path write() throws IOException {
        Jars.bundle(bundles.get(id()), headers, Jars.LOAD + ".plugin", classes);
        List<Map<String, String>> ids = new ArrayList<>();
        bundles.keySet().forEach(each -> ids.add(Map.of("id", each)));
        Map<String, Object> document = Map.of("id", id(), "bundles", ids, "configurations", configurations);
        return Files.writeString(
                folder.resolve(name + "-" + version + ".json"), new ObjectMapper().writeValueAsString(document));
    }

    /**
     * Returns the lines that the feature adds to the {@linkplain FeatureNode#inventory inventory} of a member that runs
     * it.
     */
    Set<String> inventory() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Path jar : bundles.values()) {
            lines.add(inventoryLine(jar));
        }
        configurations.forEach((pid, properties) -> lines.add("configuration " + pid + " " + properties));
        return lines;
    }

    /**
     * Returns the lines for the feature's jar files. They appear in the inventory of every member, because each member
     * stores all jars.
     */
    Set<String> files() throws IOException, NoSuchAlgorithmException {
        Set<String> lines = new TreeSet<>();
        for (Path jar : bundles.values()) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            lines.add("file " + HexFormat.of().formatHex(digest) + ".jar");
        }
        return lines;
    }

    /** Returns the inventory line for this jar when its bundle is active. */
    private static String inventoryLine(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Attributes main = file.getManifest().getMainAttributes();
            return "bundle " + main.getValue("Bundle-SymbolicName").split(";", -1)[0] + " "
                    + Version.parseVersion(main.getValue("Bundle-Version"));
        }
    }

    @Override
    public String toString() {
        return id() + (where.isEmpty() ? "" : " where " + where);
    }
}
