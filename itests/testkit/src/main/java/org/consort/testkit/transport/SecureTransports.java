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

    /** Wraps a transport so that its frames are authenticated and encrypted with this secret. */
    public static Transport encrypted(Transport open, String secret) {
        return encrypted(open, secret, () -> {});
    }

    /**
     * Wraps a transport so that its frames are authenticated and encrypted with this secret, and reports forgeries.
     *
     * @param forged called for each received frame that the link's other end did not seal, and for each forged crash
     *     report
     */
    public static Transport encrypted(Transport open, String secret, Runnable forged) {
        return at(open, "encrypted", secret, forged);
    }

    /** Wraps a transport so that its frames are authenticated with this secret, but not encrypted. */
    public static Transport authenticated(Transport open, String secret) {
        return at(open, "authenticated", secret, () -> {});
    }

    /** Wraps a transport at the security level {@code none}, at which the authentication tokens are empty. */
    public static Transport unprotected(Transport open) {
        return at(open, "none", "unused", () -> {});
    }

    /**
     * Wraps a transport at the security level {@code none}, with the given value of the setting
     * {@code security.members}.
     */
    public static Transport restricted(Transport open, String members) {
        Settings settings = new Settings("the contract", Map.of("security.members", members));
        return GroupSecurity.read("g", SecuritySettings.of(settings), () -> {}).over(open);
    }

    /**
     * Wraps the transport {@code open} at the security level {@code none}, for a group whose configured transport is
     * {@code configured}.
     */
    public static Transport beside(Transport configured, Transport open) {
        GroupSecurity security =
                GroupSecurity.read("g", SecuritySettings.of(new Settings("the contract", Map.of())), () -> {});
        security.setConfiguredTransport("configured", configured);
        return security.over(open);
    }

    private static Transport at(Transport open, String level, String secret, Runnable forged) {
        try {
            // A temporary file is readable only by its owner, as a secrets file must be.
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
