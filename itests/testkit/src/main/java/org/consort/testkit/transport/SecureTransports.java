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

    private static Transport at(Transport open, String kind, String secret, Runnable forged) {
        try {
            // Only its owner can read this file, as is required of a file of secrets.
            Path file = Files.createTempFile("consort-secrets", ".txt");
            Files.writeString(file, "one = " + secret.repeat(1 + 32 / secret.length()));
            Settings settings = new Settings(
                    "the contract", Map.of("security", kind + ":one", "security.secrets", file.toString()));
            GroupSecurity read = GroupSecurity.read("g", "a", SecuritySettings.of(settings), forged);
            Files.delete(file);
            return read.over(open, open.type() + "+" + kind + ":one");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
