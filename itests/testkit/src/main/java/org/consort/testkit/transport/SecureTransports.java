package org.consort.testkit.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.security.SecuritySettings;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;

/**
 * Wraps transports at a security level, as the host does. A transport that fulfils its contract must fulfil it when it
 * is wrapped, too.
 */
public final class SecureTransports {

    private SecureTransports() {}

    /** A transport on which frames are authenticated and encrypted with this secret. */
    public static Transport encrypted(Transport open, String secret) {
        return encrypted(open, secret, () -> {});
    }

    /**
     * The same.
     *
     * @param forged called for each received frame that the link's other end did not seal, and for each forged crash
     *     report
     */
    public static Transport encrypted(Transport open, String secret, Runnable forged) {
        return at(open, "encrypted", secret, forged);
    }

    /** A transport on which frames are authenticated with this secret. */
    public static Transport authenticated(Transport open, String secret) {
        return at(open, "authenticated", secret, () -> {});
    }

    /** A transport at the security level {@code none}, whose tokens are empty. */
    public static Transport unprotected(Transport open) {
        return at(open, "none", "unused", () -> {});
    }

    /** A transport at the security level {@code none}, with this value of {@code security.members}. */
    public static Transport restricted(Transport open, String members) {
        Settings settings = new Settings("the contract", Map.of("security.members", members));
        return GroupSecurity.read("g", SecuritySettings.of(settings), () -> {}).over(open);
    }

    /** A transport at the security level {@code none}, for a group that is configured with another transport. */
    public static Transport beside(Transport configured, Transport open) {
        GroupSecurity security =
                GroupSecurity.read("g", SecuritySettings.of(new Settings("the contract", Map.of())), () -> {});
        security.setConfiguredTransport("configured", configured);
        return security.over(open);
    }

    private static Transport at(Transport open, String level, String secret, Runnable forged) {
        try {
            // Only its owner can read this file, as is required of a file of secrets.
            Path file = Files.createTempFile("consort-secrets", ".txt");
            Files.writeString(file, "one = " + secret.repeat(1 + 32 / secret.length()));
            Settings settings =
                    new Settings("the contract", Map.of("security", level, "security.secrets", file.toString()));
            GroupSecurity read = GroupSecurity.read("g", SecuritySettings.of(settings), forged);
            Files.delete(file);
            return read.over(open);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
