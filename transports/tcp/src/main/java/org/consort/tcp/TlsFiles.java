package org.consort.tcp;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.spi.Settings;

/**
 * The locations of the certificate files.
 *
 * @param keystore file with this node's private key and certificates
 * @param truststore file with the trusted certificates
 * @param password file with the password of both
 */
record TlsFiles(Path keystore, Path truststore, Path password) {

    /** The names of the TLS settings. */
    static final List<String> KNOWN = List.of("tls.keystore", "tls.truststore", "tls.password");

    /**
     * The files that the settings name; empty if they name none.
     *
     * @throws IllegalArgumentException if only some are named
     */
    static Optional<TlsFiles> of(Settings settings) {
        List<String> set = KNOWN.stream()
                .filter(name -> !settings.text(name, "").isBlank())
                .toList();
        if (set.isEmpty()) {
            return Optional.empty();
        }
        if (set.size() < KNOWN.size()) {
            throw new IllegalArgumentException(
                    "transport tcp: of " + KNOWN + " only " + set + " are set; set all of them for TLS, or none");
        }
        return Optional.of(new TlsFiles(
                path(settings, "tls.keystore"), path(settings, "tls.truststore"), path(settings, "tls.password")));
    }

    private static Path path(Settings settings, String name) {
        return Path.of(settings.text(name, "").trim());
    }

    Certificates read() {
        return Certificates.read(keystore, truststore, password);
    }
}
