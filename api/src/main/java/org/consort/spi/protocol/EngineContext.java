package org.consort.spi.protocol;

import java.io.IOException;
import java.nio.file.Path;
import org.consort.Provisional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What an adapter for an existing engine needs for the engine's threads and files. Only a protocol that is not
 * {@linkplain ProtocolFactory#isDeterministic deterministic} may use it.
 */
@Provisional
@ProviderType
public interface EngineContext extends ProtocolContext {

    /**
     * Asks for a call of {@link Protocol#flush}, or of {@link EngineProtocol#prepare} before the start. Any thread may
     * call this at any time, even after {@link Protocol#close}. It never blocks, and several requests may share one
     * call.
     */
    void wakeUp();

    /**
     * Creates an empty directory in the node's data directory, which other users can't read. The protocol deletes it
     * when it no longer needs it. If the process dies first, the node deletes it at its next start. Any thread may call
     * this, and it may block.
     *
     * @throws IOException if the data directory is not writable
     */
    Path createTempDirectory() throws IOException;
}
