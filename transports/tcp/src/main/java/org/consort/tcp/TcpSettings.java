package org.consort.tcp;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.links.LinkSettings;
import org.consort.spi.Settings;

/**
 * The settings of one TCP transport, validated. See docs/reference/transports.md.
 *
 * @param links the settings that all transports have in common
 * @param io the I/O backend, never {@code AUTO}
 * @param loops the number of event loops that the groups are distributed over
 * @param queueLimitBytes bytes that may be queued on one link before an offer returns BUSY
 * @param receiveBufferBytes the size of the buffer into which a link reads
 * @param tls where the certificates are; empty if connections do not use TLS
 */
record TcpSettings(
        LinkSettings links,
        IoBackend io,
        int loops,
        int queueLimitBytes,
        int receiveBufferBytes,
        Optional<TlsFiles> tls) {

    /** The default port. */
    static final int DEFAULT_PORT = 7800;

    private static final int HANDSHAKE_MILLIS = 2000;
    /**
     * The default handshake timeout with TLS. It is longer because signatures are slow on a busy machine, and a
     * restarted attempt has to compute them again.
     */
    private static final int TLS_HANDSHAKE_MILLIS = 10_000;

    private static final int MIB = 1 << 20;
    private static final List<String> KNOWN = LinkSettings.with(Stream.concat(
                    Stream.of("io", "loops", "queue.limit.bytes", "receive.buffer.bytes"), TlsFiles.KNOWN.stream())
            .toList());

    /**
     * Reads and validates all settings.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting; the message explains what to do
     */
    static TcpSettings read(Settings given) {
        Settings settings = given.allow(KNOWN);
        Optional<TlsFiles> tls = TlsFiles.of(settings);
        int handshakeMillis = tls.isPresent() ? TLS_HANDSHAKE_MILLIS : HANDSHAKE_MILLIS;
        int cores = Runtime.getRuntime().availableProcessors();
        return new TcpSettings(
                LinkSettings.read(TcpTransport.TYPE, settings, DEFAULT_PORT, handshakeMillis),
                settings.choice("io", IoBackend.AUTO).resolved(),
                (int) settings.number("loops", Math.min(cores, 8), 1, 256),
                (int) settings.number("queue.limit.bytes", 8 * MIB, 4096, 1024 * MIB),
                (int) settings.number("receive.buffer.bytes", 256 * 1024, 4096, 16 * MIB),
                tls);
    }

    /** True if processes on other machines can reach the port, and are accepted without a certificate. */
    boolean isExposed() {
        return links.isExposed() && tls.isEmpty();
    }
}
