package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.commands.CommandLine;
import org.consort.host.base.security.SecuritySettings;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.HomeFolders;
import org.consort.launcher.client.TextFile;
import org.consort.launcher.client.TrustedPaths;

/** Implements {@code consort create}. */
record CreateCommand(Path base, Path home, CommandLine line) {

    private static final String GROUP = "org.consort.group-main";
    private static final String ALTERNATIVE = "specify a secrets file with --secrets";
    private static final int MOST_PORT = 65_535;

    void run() throws IOException {
        HomeFolders.initialize(base, home, this::configure);
        HomeFolders.prepare(base, home);
        System.out.println("created " + home + "; see its etc folder");
        System.out.println(
                "its group is encrypted: nodes on other machines need a copy of " + home + "/secrets, see --secrets");
    }

    private void configure(EtcFolder draft) throws IOException {
        String name = line.value("--name").orElse("");
        if (!name.matches("(?!--)[A-Za-z0-9._-]{0,64}")) {
            throw new IllegalArgumentException(
                    "--name must have at most 64 letters, digits and . _ -, not '" + name + "'");
        } else if (!name.isEmpty()) {
            draft.set("org.consort.node", Map.of("name", name));
        }
        int port = line.number("--port", 1, MOST_PORT).orElse(0);
        if (port > 0) {
            draft.set("org.consort.transport.tcp-main", Map.of("port", String.valueOf(port)));
            if (!draft.startingWith("org.consort.http").isEmpty()) {
                draft.set(
                        "org.consort.http",
                        Map.of("port", String.valueOf(port + 80 > MOST_PORT ? port - 80 : port + 80)));
            }
        }
        String seeds = line.value("--seeds").orElse("");
        if (!seeds.isEmpty()) {
            Stream.of(seeds.split(",")).map(String::strip).forEach(CreateCommand::checkSeed);
            draft.set(GROUP, Map.of("seeds", seeds));
        }
        protect(draft);
    }

    private static void checkSeed(String seed) {
        Matcher parts = Pattern.compile(
                        "|([^@]*@)?(file:/[^\\\\\n]*|(dns:)?([\\w.-]+|\\[[^] ]+]):(?<port>[1-9]\\d{0,4}))")
                .matcher(seed);
        if (!parts.matches() || parts.group("port") != null && Integer.parseInt(parts.group("port")) > MOST_PORT) {
            throw new IllegalArgumentException(
                    "--seeds must be HOST:PORT with a port from 1 to 65535, dns:HOST:PORT or file:/PATH, separated by commas, not '"
                            + seed + "'");
        }
    }

    /**
     * Configures encryption with a shared secret. Without a secret, every user of this machine could join the group.
     */
    private void protect(EtcFolder draft) throws IOException {
        Path source =
                line.has("--secrets") ? Path.of(line.value("--secrets").orElseThrow()) : defaultSecrets(draft.home());
        if (!Files.isRegularFile(source) || !Files.isReadable(source)) {
            throw new IOException("can't read secrets in " + source);
        }
        try {
            SecuritySettings.checkSecrets(TextFile.read(source), source);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        draft.set(GROUP, Map.of("security", "encrypted"));
        // Keep the secrets file outside etc, because etc may be mounted read-only and belong to another user.
        draft.set(GROUP, Map.of("security.secrets", "secrets"));
        Path target = home.resolve("secrets");
        if (Files.exists(target) && Files.mismatch(source, target) >= 0) {
            throw new IOException(target + " already exists: specify it with --secrets, or move it away");
        }
        Path copy = Files.createFile(draft.home().resolve("copy"), permissions("rw-------"));
        Files.move(Files.write(copy, Files.readAllBytes(source)), target, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the secrets file that all homes of this user share, and creates the file if it does not exist. */
    private Path defaultSecrets(Path draft) throws IOException {
        String config = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
        String user = System.getenv().getOrDefault("HOME", "");
        Path folder = Path.of(config.isEmpty() ? user + "/.config" : config, "consort");
        if (config.isEmpty() && user.isEmpty()) {
            System.out.println("HOME is not set, so this home gets its own secret");
            folder = draft;
        }
        Path file = folder.resolve("secrets");
        try {
            new TrustedPaths(base)
                    .check(
                            Files.isDirectory(folder)
                                    ? folder
                                    : Files.createDirectories(folder, permissions("rwx------")),
                            ALTERNATIVE);
            if (!Files.exists(file)) {
                generate(Files.createTempFile(folder, "secrets.", ""), file);
            }
        } catch (FileSystemException e) {
            throw new IOException("can't write " + file + ": " + ALTERNATIVE, e);
        }
        new TrustedPaths(base).check(file, ALTERNATIVE);
        return file;
    }

    private static void generate(Path temporary, Path file) throws IOException {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        try {
            Files.createLink(
                    file, Files.writeString(temporary, "k1 = " + HexFormat.of().formatHex(secret) + "\n"));
        } catch (FileAlreadyExistsException e) {
            // A concurrent 'create' command wrote the file first. Both commands use its secret.
        } finally {
            Files.delete(temporary);
        }
    }

    private static FileAttribute<?> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }
}
