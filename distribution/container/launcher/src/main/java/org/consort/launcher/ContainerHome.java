package org.consort.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.consort.launcher.client.DataLocation;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.HomeFolders;
import org.osgi.framework.Constants;

/**
 * The folders of one container.
 *
 * @param base the distribution: {@code bundles/}, {@code lib/}
 * @param folder the home, which holds the container's own files: {@code etc/}, {@code deploy/}, {@code log/},
 *     {@code run/}, {@code cache/}
 */
record ContainerHome(Path base, Path folder) {

    static ContainerHome fromSystemProperties() {
        Path base =
                Path.of(System.getProperty("consort.base", "")).toAbsolutePath().normalize();
        String folder = System.getProperty("consort.home", base.toString());
        return new ContainerHome(base, Path.of(folder).toAbsolutePath().normalize());
    }

    Path bundles() {
        return base.resolve("bundles");
    }

    Path etc() {
        return folder.resolve("etc");
    }

    Path socket() {
        return folder.resolve("run/shell.sock");
    }

    Path pidFile() {
        return folder.resolve("run/consort.pid");
    }

    void createFolders() throws IOException {
        Files.createDirectories(etc());
        HomeFolders.create(folder);
    }

    /** Returns the settings of the framework: the built-in defaults, overridden by {@code etc/container.properties}. */
    Map<String, String> frameworkSettings() throws IOException {
        Map<String, String> settings = new TreeMap<>();
        settings.put("consort.base", base.toString());
        settings.put("consort.home", folder.toString());
        settings.put(DefaultLogging.FILE_PROPERTY, etc().resolve("logback.xml").toString());
        settings.put("org.osgi.framework.system.packages.extra", SharedPackages.exports());
        settings.put(
                "org.osgi.framework.storage", folder.resolve("cache/bundles").toString());
        settings.put("felix.fileinstall.dir", etc() + "," + folder.resolve("deploy"));
        settings.put("felix.fileinstall.tmpdir", folder.resolve("cache/deploy").toString());
        settings.put("felix.fileinstall.configEncoding", BomCharsetProvider.NAME);
        // Otherwise, a new bundle that satisfies an optional import restarts the node's components.
        settings.put("felix.fileinstall.optionalImportRefreshScope", "none");
        // The Felix Web Console has a user 'admin' with a well-known password, unless it waits for this security
        // provider.
        settings.put("felix.webconsole.security.providers", "consort");
        Path path = etc().resolve("container.properties");
        if (!Files.isReadable(path)) {
            throw new IOException("cannot read " + path
                    + ": is this the home of a container? 'bin/consort start --home DIR' creates one");
        }
        settings.putAll(new EtcFolder(folder).frameworkValues(settings));
        if (!settings.getOrDefault(Constants.FRAMEWORK_BEGINNING_STARTLEVEL, "").matches("\\d{1,9}")) {
            throw new IOException(path + " must set " + Constants.FRAMEWORK_BEGINNING_STARTLEVEL
                    + " to a number: compare it with the file in the distribution's archive");
        }
        return settings;
    }

    /** Records the data directory of these settings, or throws if the node's state is in another one. */
    void useDataDirectory(Map<String, String> settings) throws IOException {
        Path data = new EtcFolder(folder).dataDirectory(settings);
        DataLocation location = new DataLocation(folder);
        location.check(data);
        location.record(data);
    }
}
