package org.consort.launcher.client;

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
import org.consort.host.base.security.SecuritySettings;

/**
 * Encrypts the group of a new home with a shared secret. Without a secret, every user of this machine could join the
 * group.
 *
 * @param base the distribution
 * @param home the home that gets the secret
 */
public record GroupSecret(Path base, Path home) {

    /** The configuration of the group that is protected. */
    public static final String GROUP = "org.consort.group-main";

    /** The secrets file is outside {@code etc}, because that may be mounted read-only and belong to another user. */
    private static final String FILE = "secrets";

    private static final Map<String, String> PROTECTED = Map.of("security", "encrypted", "security.secrets", FILE);
    private static final String ALTERNATIVE = "specify a secrets file with 'consort create --secrets FILE'";

    /**
     * Returns true if the configuration leaves the choice of a secret to us: it has no seeds, no transport for other
     * machines, and no security settings but ours. A copy has ours if the distribution has been used as a home.
     */
    static boolean isLeftOpen(EtcFolder etc) throws IOException {
        for (String transport : etc.startingWith("org.consort.transport.")) {
            if (!etc.text(transport).values().getOrDefault("bind", "127.0.0.1").equals("127.0.0.1")) {
                return false;
            }
        }
        return etc.startingWith(GROUP).contains(GROUP)
                && etc.text(GROUP).values().entrySet().stream()
                        .filter(setting -> setting.getKey().matches("(?i)seeds|security.*"))
                        .allMatch(PROTECTED.entrySet()::contains);
    }

    /** Protects the group with the secrets that the home already has, or else with those of the user. */
    void protect(EtcFolder draft) throws IOException {
        Path own = home.resolve(FILE);
        protect(draft, Files.exists(own) ? own : ofUser(draft));
    }

    /** Copies a secrets file into the home, and makes the draft of its configuration use the copy. */
    public void protect(EtcFolder draft, Path source) throws IOException {
        if (!Files.isRegularFile(source) || !Files.isReadable(source)) {
            throw new IOException("can't read secrets in " + source);
        }
        try {
            SecuritySettings.checkSecrets(TextFile.read(source), source);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        draft.set(GROUP, PROTECTED);
        Path target = home.resolve(FILE);
        if (Files.exists(target) && Files.mismatch(source, target) >= 0) {
            throw new IOException(target + " already exists: specify it with --secrets, or move it away");
        }
        Path copy = Files.createFile(draft.home().resolve("copy"), permissions("rw-------"));
        Files.move(Files.write(copy, Files.readAllBytes(source)), target, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Returns the secrets file that all homes of this user share, and creates the file if it does not exist. If the
     * user has no place for it, returns a new file in the draft.
     */
    public Path ofUser(EtcFolder draft) throws IOException {
        String config = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
        String user = System.getenv().getOrDefault("HOME", "");
        if (config.isEmpty() && user.isEmpty()) {
            return ownSecret(draft, "HOME is not set");
        }
        Path folder = Path.of(config.isEmpty() ? user + "/.config" : config, "consort");
        Path file = folder.resolve(FILE);
        TrustedPaths trusted = new TrustedPaths(base);
        try {
            trusted.check(
                    Files.isDirectory(folder) ? folder : Files.createDirectories(folder, permissions("rwx------")),
                    ALTERNATIVE);
            if (!Files.exists(file)) {
                publish(Files.createTempFile(folder, "secrets.", ""), file);
            }
        } catch (FileSystemException e) {
            return ownSecret(draft, "can't write " + file);
        }
        trusted.check(file, ALTERNATIVE);
        return file;
    }

    private static Path ownSecret(EtcFolder draft, String why) throws IOException {
        // The standard output of 'consort run' is a command for the shell.
        System.err.println(why + ", so this home gets its own secret");
        return generate(draft.home().resolve(FILE));
    }

    private static void publish(Path temporary, Path file) throws IOException {
        try {
            Files.createLink(file, generate(temporary));
        } catch (FileAlreadyExistsException e) {
            // A concurrent command wrote the file first. Both commands use its secret.
        } finally {
            Files.delete(temporary);
        }
    }

    private static Path generate(Path file) throws IOException {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return Files.writeString(file, "k1 = " + HexFormat.of().formatHex(secret) + "\n");
    }

    private static FileAttribute<?> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }
}
