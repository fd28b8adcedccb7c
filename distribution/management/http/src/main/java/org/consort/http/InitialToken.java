package org.consort.http;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import org.consort.internal.PlainTextLogger;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;

/** Generates a random token if none exists, because a default token would be known to everybody. */
final class InitialToken {

    private static final Logger LOG = PlainTextLogger.of(InitialToken.class);
    private static final int BYTES = 32;

    private InitialToken() {}

    /** Returns the path of the token file: the configured path, or else a file in the container's data folder. */
    static Path place(HttpSettings settings, BundleContext bundles) {
        return settings.credentials()
                .or(() -> Optional.ofNullable(bundles.getProperty("consort.data"))
                        .map(data -> created(Path.of(data)).resolve("http-tokens")))
                .or(() -> Optional.ofNullable(bundles.getProperty("consort.home"))
                        .map(home -> Path.of(home, "data", "http-tokens")))
                .or(() -> Optional.ofNullable(bundles.getProperty("karaf.base"))
                        .map(base -> created(Path.of(base, "consort-data")).resolve("http-tokens")))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "org.consort.http: there is no directory for a token: set the framework property consort.data"));
    }

    /**
     * Creates the data directory if necessary. In a third-party OSGi container, the server may start before the node
     * has created the directory.
     */
    private static Path created(Path data) {
        try {
            return Files.isDirectory(data)
                    ? data
                    : Files.createDirectories(
                            data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "org.consort.http: the directory " + data + " can't be created: " + e, e);
        }
    }

    /**
     * Creates the file of credentials if it does not exist, with one random token. Only its owner can read it.
     *
     * @return the file
     * @throws IllegalArgumentException if the file can't be created
     */
    static Path in(Path file) {
        byte[] token = new byte[BYTES];
        new SecureRandom().nextBytes(token);
        byte[] line = ("first = " + HexFormat.of().formatHex(token) + System.lineSeparator())
                .getBytes(StandardCharsets.US_ASCII);
        try (var out = Files.newByteChannel(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ownerOnly(file))) {
            writeOrDelete(out, line, file);
            LOG.info(
                    "credentials={} created with a random token: in a browser, enter it as the password, with any user name",
                    file);
        } catch (FileAlreadyExistsException e) {
            // The file was written by the user, or created at an earlier start.
            LOG.debug("credentials={}", file);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "org.consort.http: the credentials file " + file + " does not exist and can't be created: " + e, e);
        }
        return file;
    }

    /**
     * Writes the token, and deletes the file if the write fails. Otherwise a full disk would leave an empty file, which
     * the next start would refuse.
     */
    private static void writeOrDelete(WritableByteChannel out, byte[] line, Path file) throws IOException {
        try {
            Channels.newOutputStream(out).write(line);
        } catch (IOException e) {
            Files.delete(file);
            throw e;
        }
    }

    private static FileAttribute<?>[] ownerOnly(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        return folder != null && Files.getFileStore(folder).supportsFileAttributeView("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }
}
