package org.consort.aeron;

import java.util.List;
import java.util.TreeSet;
import org.consort.links.LinkSettings;
import org.consort.spi.Settings;

/**
 * The settings of one Aeron transport, validated. See docs/reference/transports.md.
 *
 * @param links the settings that all transports have in common; the port is for TCP and UDP, and 0 selects any port
 *     that is free in both
 * @param media how the driver runs
 * @param loops the number of threads that the groups are distributed over
 * @param idleMode what these threads do when there is no work
 * @param limits how much memory and disk space may be used
 */
record AeronSettings(LinkSettings links, Driver media, int loops, IdleMode idleMode, Limits limits) {

    /**
     * How the media driver runs.
     *
     * @param directory the directory for the files of the embedded or external driver; empty for the default
     * @param termBytes the size of each of the three term buffers of a link's log, at either end
     * @param mtuBytes the largest datagram; 0 for a size that depends on the peer's address
     * @param silenceMillis the liveness timeout, after which the driver and a group's client consider each other dead
     */
    record Driver(DriverMode mode, String directory, int termBytes, int mtuBytes, int silenceMillis) {}

    /**
     * How much memory and disk space may be used.
     *
     * @param queueBytes bytes that may be queued on one link, besides its log, before an offer returns BUSY
     * @param receiveBufferBytes the size of the buffer in which a link's frames are reassembled
     * @param folderBytes the maximum total size of the driver's files
     */
    record Limits(int queueBytes, int receiveBufferBytes, long folderBytes) {}

    /** The default port. */
    static final int DEFAULT_PORT = 7900;

    /** The timeout for each step of opening a link. */
    private static final int HANDSHAKE_MILLIS = 1500;

    static final int MIN_TERM_BYTES = 64 * 1024;
    static final int MAX_TERM_BYTES = 64 << 20;
    private static final int MIB = 1 << 20;
    private static final List<String> KNOWN = LinkSettings.with(List.of(
            "driver",
            "directory",
            "term.bytes",
            "mtu.bytes",
            "silence.ms",
            "loops",
            "idle",
            "queue.limit.bytes",
            "receive.buffer.bytes",
            "directory.limit.bytes"));

    /**
     * Reads and validates all settings.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting; the message explains what to do
     */
    static AeronSettings read(Settings given) {
        refuseCertificates(given);
        Settings settings = given.allow(KNOWN);
        return new AeronSettings(
                LinkSettings.read(AeronTransport.TYPE, settings, DEFAULT_PORT, HANDSHAKE_MILLIS),
                driver(settings),
                (int) settings.number("loops", Math.min(Runtime.getRuntime().availableProcessors(), 8), 1, 256),
                settings.choice("idle", IdleMode.GENTLE),
                limits(settings));
    }

    private static void refuseCertificates(Settings given) {
        for (String name : new TreeSet<>(given.values().keySet())) {
            if (name.startsWith("tls.")) {
                throw new IllegalArgumentException("transport aeron: setting '" + name
                        + "' is not supported, because Aeron has no TLS and no certificates. Protect the group with"
                        + " 'security = encrypted' and 'security.secrets', or use the TCP transport");
            }
        }
    }

    private static Driver driver(Settings settings) {
        DriverMode mode = settings.choice("driver", DriverMode.INVOKED);
        String directory = settings.text("directory", "").trim();
        if (mode == DriverMode.EXTERNAL && directory.isEmpty()) {
            throw new IllegalArgumentException(
                    "transport aeron: setting 'driver' is 'external'; set 'directory' to the "
                            + "folder of that driver, its aeron.dir");
        }
        int term = (int) settings.number("term.bytes", 2 * MIB, MIN_TERM_BYTES, MAX_TERM_BYTES);
        if (Integer.bitCount(term) != 1) {
            throw new IllegalArgumentException("transport aeron: setting 'term.bytes' is '" + term
                    + "'; it must be a power of two, for example " + Integer.highestOneBit(term));
        }
        int mtu = (int) settings.number("mtu.bytes", 0, 0, DatagramSize.MAX_BYTES);
        if (mtu != 0 && (mtu < DatagramSize.MIN_BYTES || mtu % 32 != 0 || mtu > term / 2)) {
            throw new IllegalArgumentException(
                    "transport aeron: setting 'mtu.bytes' is '" + mtu + "'; it must be 0, or a "
                            + "multiple of 32 from " + DatagramSize.MIN_BYTES + " to " + DatagramSize.MAX_BYTES
                            + " that is at most half of 'term.bytes'");
        }
        return new Driver(mode, directory, term, mtu, (int) settings.number("silence.ms", 10_000, 1000, 600_000));
    }

    private static Limits limits(Settings settings) {
        return new Limits(
                (int) settings.number("queue.limit.bytes", 8 * MIB, 4096, 256 * MIB),
                (int) settings.number("receive.buffer.bytes", MIB, 4096, 16 * MIB),
                settings.number("directory.limit.bytes", 256L * MIB, MIB, 1L << 40));
    }
}
