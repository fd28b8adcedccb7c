package org.consort.launcher.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.consort.GroupSettings;
import org.consort.host.JvmNodeFactory;
import org.consort.host.base.wire.UnknownFormatException;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.internal.PrivateFile;
import org.consort.internal.TokenFile;
import org.consort.internal.osgi.ConfigurationText;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.DataLocation;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.migration.Migration;
import org.consort.node.GroupConfiguration;
import org.consort.node.NodeConfigurationReader;
import org.consort.spi.Settings;
import org.consort.spi.transport.TransportFactory;
import org.xml.sax.SAXException;

/** The checks that need only the files of a home. */
final class FileChecks {

    private static final long CLOCK_MILLIS = 2_000;
    /** The minimum free disk space. A starting container writes a few megabytes. */
    private static final long LEAST_SPACE_BYTES = 16 << 20;

    private final CheckedNode node;
    private final List<Finding> found = new ArrayList<>();

    private FileChecks(CheckedNode node) {
        this.node = node;
    }

    static List<Finding> read(CheckedNode node) throws IOException, InterruptedException {
        FileChecks files = new FileChecks(node);
        files.checkSpace();
        files.checkSyntax();
        files.found.addAll(JvmOptions.check(ContainerProcess.userOptions(node.home())));
        files.names();
        files.secrets();
        files.loopback();
        files.checkClock();
        // A mistake in the files may hide which directory the next start would use.
        if (!node.runs() && files.found.isEmpty()) {
            files.checkDataLocation();
            files.checkLogs();
        }
        return files.found;
    }

    private void checkDataLocation() {
        try {
            new DataLocation(node.home()).check(node.data());
        } catch (IOException e) {
            found.add(new Finding(String.valueOf(e.getMessage()), "see 'Files' in docs/reference/configuration.md"));
        }
    }

    private void checkLogs() {
        for (CheckedNode.Group group : node.groups()) {
            Path log = node.data().resolve("log-" + group.name());
            try {
                if (Files.isDirectory(log) && Migration.isNeeded(new ReadOnlyDisk(log, bytes -> {}))) {
                    found.add(
                            new Finding(
                                    log + " has format 1, so the node would refuse it",
                                    "convert the logs with 'consort migrate', and then move them away (docs/operations/backup.md)"));
                }
            } catch (UnknownFormatException e) {
                found.add(new Finding(String.valueOf(e.getMessage()), "see docs/reference/compatibility.md"));
            } catch (IOException e) {
                found.add(new Finding(
                        log + " can't be read: " + e.getMessage(), "see docs/operations/durable-groups.md"));
            }
        }
    }

    private void checkSpace() throws IOException {
        Set<FileStore> disks = new HashSet<>();
        Path home = node.home();
        // The first start creates the data directory.
        Path data = node.data();
        while (!Files.exists(data) && data.getParent() != null) {
            data = data.getParent();
        }
        for (Path folder : List.of(home, data, home.resolve("log"), home.resolve("cache"))) {
            long free = folder.toFile().getUsableSpace();
            if (free < LEAST_SPACE_BYTES
                    && folder.toFile().getTotalSpace() > 0
                    && disks.add(Files.getFileStore(folder))) {
                found.add(new Finding(
                        "the disk of " + folder + " is full: " + (free >> 10) + " KiB are free",
                        "free some space, or move the folder to another disk"));
            }
        }
    }

    /** Finds the configuration files that cannot be read. The other checks depend on these files. */
    static List<Finding> unreadable(Path home) throws IOException {
        EtcFolder etc = new EtcFolder(home);
        List<Finding> found = new ArrayList<>();
        if (!Files.exists(home.resolve("etc/container.properties"))) {
            found.add(new Finding("etc/container.properties is missing", "copy it from the distribution's archive"));
        }
        for (String pid : etc.startingWith("org.consort.")) {
            checkSyntax("etc/" + pid + ".cfg", () -> etc.text(pid)).ifPresent(found::add);
        }
        return found;
    }

    /** Checks the settings of a group as a container does. */
    static Optional<Finding> settings(CheckedNode node, CheckedNode.Group group) {
        String[] deployed = node.home().resolve("deploy").toFile().list((folder, name) -> name.endsWith(".jar"));
        return refusal(group.file(), () -> {
            GroupSettings settings = GroupConfiguration.read(GroupConfiguration.atStart(group.settings(), node.data()));
            // Only a running container can load the modules in deploy/.
            if (deployed == null || deployed.length == 0) {
                JvmNodeFactory.check(settings);
            }
        });
    }

    /** Checks the settings of the node and of all its transports as a container does. */
    static List<Finding> nodeSettings(CheckedNode node) throws IOException {
        List<Finding> found = new ArrayList<>();
        Map<String, String> own = new EtcFolder(node.home()).read("org.consort.node");
        if (!own.isEmpty()) {
            refusal("org.consort.node", () -> NodeConfigurationReader.read(own)).ifPresent(found::add);
        }
        for (TransportFactory factory : ServiceLoader.load(TransportFactory.class)) {
            for (CheckedNode.Port port : node.transports().values()) {
                Map<String, String> settings = new TreeMap<>(port.settings());
                settings.remove("name");
                if (port.type().equals(factory.type())) {
                    refusal(port.file(), () -> factory.validate(new Settings("transport " + port.type(), settings)))
                            .ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private static Optional<Finding> refusal(String pid, Runnable validation) {
        try {
            validation.run();
            return Optional.empty();
        } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            return Optional.of(new Finding(String.valueOf(e.getMessage()), "correct etc/" + pid + ".cfg"));
        }
    }

    private interface Source {
        ConfigurationText read() throws IOException;
    }

    private static Optional<Finding> checkSyntax(String name, Source file) {
        String remedy = "correct the file, then run the doctor again";
        try {
            return file.read().mistake().map(mistake -> new Finding(name + " " + mistake, remedy));
        } catch (IOException e) {
            return Optional.of(new Finding(String.valueOf(e.getMessage()), remedy));
        }
    }

    /**
     * Checks the syntax of the files that the launcher reads. With errors in them, the container does not start, or
     * ignores them.
     */
    private void checkSyntax() throws IOException {
        Path etc = node.home().resolve("etc");
        Path container = etc.resolve("container.properties");
        if (Files.exists(container)) {
            checkSyntax("etc/container.properties", new EtcFolder(node.home())::framework)
                    .ifPresent(found::add);
        }
        Path logging = etc.resolve("logback.xml");
        if (Files.isReadable(logging)) {
            try {
                DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
                factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
                DocumentBuilder builder = factory.newDocumentBuilder();
                builder.setErrorHandler(null);
                builder.parse(logging.toFile());
            } catch (SAXException | ParserConfigurationException e) {
                found.add(new Finding(
                        "etc/logback.xml can't be read, so a start would ignore it: " + e.getMessage(),
                        "correct it, or delete it to use the built-in logging"));
            }
        }
    }

    private void names() {
        if (node.name().isEmpty()) {
            found.add(new Finding(
                    "the node has no name",
                    "set 'name = NAME' in etc/org.consort.node.cfg; each node needs a unique name"));
        }
        if (node.groups().isEmpty()) {
            found.add(new Finding(
                    "no group is configured",
                    "create etc/org.consort.group-NAME.cfg; the distribution's etc folder has an example"));
        }
        for (CheckedNode.Group group : node.groups()) {
            if (!node.transports().containsKey(group.transport())) {
                found.add(new Finding(
                        "group '" + group.name() + "' uses transport '" + group.transport()
                                + "', which is not configured on this node; configured transports: "
                                + String.join(", ", node.transports().keySet()),
                        "create etc/org.consort.transport." + group.transport()
                                + "-main.cfg, or correct 'transport' in etc/" + group.file() + ".cfg"));
            }
        }
    }

    /**
     * Checks the files with secrets, which only their owner may read. A container refuses such a file if other users
     * can read it.
     */
    private void secrets() throws IOException {
        for (CheckedNode.Port port : node.transports().values()) {
            checkSecret(port.file(), port.settings(), "tls.password");
            checkSecret(port.file(), port.settings(), "tls.keystore");
        }
        String http = "org.consort.http";
        Map<String, String> settings = new EtcFolder(node.home()).read(http);
        // A missing credentials file is not a problem, because the first start creates it.
        Path tokens = node.home().resolve(settings.getOrDefault("credentials", ""));
        if (Files.isRegularFile(tokens)) {
            int before = found.size();
            checkSecret(http, settings, "credentials");
            if (found.size() == before) {
                checkTokens(tokens, http);
            }
        }
    }

    private void checkTokens(Path file, String pid) {
        try {
            TokenFile.read(file, pid, laterError -> {});
        } catch (IllegalArgumentException e) {
            found.add(new Finding(String.valueOf(e.getMessage()), "correct " + file));
        }
    }

    private void checkSecret(String pid, Map<String, String> settings, String key) throws IOException {
        String value = settings.getOrDefault(key, "");
        if (value.isEmpty()) {
            return;
        }
        Path file = node.home().resolve(value);
        String named = "'" + key + "' in etc/" + pid + ".cfg is " + file + ", which ";
        if (!Files.isReadable(file)) {
            found.add(new Finding(
                    named + (Files.exists(file) ? "you can't read" : "does not exist"),
                    "copy the file from another member, and make the container's user its owner"));
        } else if (!key.equals("tls.keystore")) {
            PrivateFile.howToProtect(file)
                    .ifPresent(advice -> found.add(new Finding(named + "other users can read or change", advice)));
        }
    }

    /**
     * Reports a node that listens on the loopback interface although it has seeds on other machines, which cannot reach
     * it.
     */
    private void loopback() {
        for (CheckedNode.Group group : node.groups()) {
            CheckedNode.Port port = node.transports().get(group.transport());
            List<String> far =
                    group.addresses().stream().filter(seed -> !isLoopback(seed)).toList();
            if (port != null && isLoopback(port.host()) && !far.isEmpty()) {
                found.add(
                        new Finding(
                                "other machines can't reach this node: it listens on " + port.host() + ", but group '"
                                        + group.name() + "' has seeds on other machines: " + String.join(", ", far),
                                "set 'bind' in etc/" + port.file()
                                        + ".cfg to an address of this machine that they can reach, and protect the group (docs/operations/security-levels.md)"));
            }
        }
    }

    static boolean isLoopback(String host) {
        return host.startsWith("127.")
                || host.startsWith("localhost")
                || host.matches("\\[[0:]+:1].*")
                || host.equals("::1");
    }

    /**
     * Reports a clock that was set back. Other nodes would then mistake this node for an older incarnation of itself.
     */
    private void checkClock() throws IOException {
        Path log = node.home().resolve("log/consort.log");
        long ahead = Files.exists(log) ? Files.getLastModifiedTime(log).toMillis() - System.currentTimeMillis() : 0;
        if (ahead > CLOCK_MILLIS) {
            found.add(
                    new Finding(
                            "this machine's clock was set back: the log was last written " + ahead / 1000
                                    + " s in the future",
                            "set the clock with NTP. Until it passes that time, other members may mistake this node for an older incarnation"));
        }
    }
}
