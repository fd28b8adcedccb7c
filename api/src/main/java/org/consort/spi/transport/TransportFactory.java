package org.consort.spi.transport;

import org.consort.spi.Settings;

/**
 * Creates transports of one type. Found by {@link java.util.ServiceLoader} in a plain JVM. In an OSGi container, the
 * configured {@link Transport}s are services themselves.
 */
public interface TransportFactory {

    /** Returns the name of the transport type that this factory creates, for example {@code tcp}. */
    String type();

    /**
     * Checks settings without opening anything. A container calls this before it closes the running transport to
     * replace it with these settings.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting
     */
    void validate(Settings settings);

    /**
     * Opens the transport on this node. It binds only the address that the settings name.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting
     * @throws java.io.UncheckedIOException if the transport can't be opened; the message names the address and explains
     *     what to do
     */
    Transport open(Settings settings);
}
