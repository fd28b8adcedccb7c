package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * The secret that encrypts the sandbox's group. Without one, every user of this machine could join the group, and
 * deploy code to it.
 *
 * @param level the setting {@code security}
 * @param lines the content of the secrets file
 */
record SandboxSecret(String level, String lines) {

    private static final String FILE = "secrets";
    private static final int BYTES = 32;

    /**
     * Generates a secret for a new sandbox. For an existing sandbox, returns the secret of its first member, or empty
     * if that member has none.
     */
    static Optional<SandboxSecret> of(SandboxMember first) throws IOException {
        if (!first.etc().exists()) {
            byte[] random = new byte[BYTES];
            new SecureRandom().nextBytes(random);
            return Optional.of(
                    new SandboxSecret("encrypted", "k1 = " + HexFormat.of().formatHex(random) + "\n"));
        }
        Map<String, String> group = first.etc().read(SandboxMember.GROUP_FILE);
        String file = group.getOrDefault("security.secrets", "");
        return file.isEmpty()
                ? Optional.empty()
                : Optional.of(new SandboxSecret(
                        group.getOrDefault("security", "none"),
                        Files.readString(first.home().resolve(file))));
    }

    /** Gives a new member a copy of the secret, in a file that only its owner can read. */
    void copyTo(SandboxMember member) throws IOException {
        Path file = member.home().resolve(FILE);
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, lines);
        member.etc().set(SandboxMember.GROUP_FILE, Map.of("security", level, "security.secrets", FILE));
    }

    /** Returns only the security level, so that the secret is never printed. */
    @Override
    public String toString() {
        return level;
    }
}
