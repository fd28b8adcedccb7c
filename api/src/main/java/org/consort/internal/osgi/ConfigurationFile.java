package org.consort.internal.osgi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.spi.Settings;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** The file from which Apache Felix File Install creates an OSGi configuration. */
public record ConfigurationFile(BundleContext context, Path path) {

    /**
     * Returns the file of a configuration, if it has one. The directories that File Install watches are searched first,
     * because the cached configuration still names the old directory if the container was copied or moved.
     */
    static Optional<ConfigurationFile> of(BundleContext context, ConfigurationVersion version) {
        String directories = Objects.toString(context.getProperty("felix.fileinstall.dir"), "load");
        return version.file()
                .filter(origin -> origin.toString().matches(".*\\.(cfg|config)"))
                .map(origin -> Settings.items(directories).stream()
                        .map(directory -> Path.of(directory).resolve(origin.getFileName()))
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(origin))
                .map(path -> new ConfigurationFile(context, path));
    }

    /** Reads the file in File Install's encoding. */
    public ConfigurationText text() throws IOException {
        String encoding = Objects.toString(context.getProperty("felix.fileinstall.configEncoding"), "ISO-8859-1");
        return new ConfigurationText(new String(Files.readAllBytes(path), encoding), context::getProperty);
    }

    /** Reads the file, or returns empty if it is missing or unreadable, which {@link #unread} reports. */
    Optional<ConfigurationText> textIfReadable() {
        try {
            return Optional.of(text());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns true if the file is readable and currently contains the given settings. */
    boolean yields(Map<String, String> settings) {
        return textIfReadable().filter(text -> text.yields(settings)).isPresent();
    }

    Optional<String> mistake() {
        return textIfReadable().flatMap(ConfigurationText::mistake);
    }

    long modifiedMillis() {
        return path.toFile().lastModified();
    }

    /** Returns true if the file exists but has no bytes, which is what a write to a full disk leaves behind. */
    boolean isEmpty() {
        return Files.exists(path) && path.toFile().length() == 0;
    }

    /** Returns true if this is the bundle that reads the files. */
    public static boolean isFileInstall(Bundle bundle) {
        return "org.apache.felix.fileinstall".equals(bundle.getSymbolicName());
    }

    PostponedException unread() {
        if (Stream.of(context.getBundles())
                .filter(ConfigurationFile::isFileInstall)
                .noneMatch(bundle -> bundle.getState() == Bundle.ACTIVE)) {
            return new PostponedException("File Install, which is stopped: start its bundle");
        }
        return new PostponedException(
                Files.notExists(path)
                        ? "File Install to notice its deletion. If that lasts, restore the file, or restart the container"
                        : "File Install to read it. If that lasts, check its permissions. After a full disk, touch the file");
    }
}
