package org.consort.spi.protocol;

import java.io.IOException;
import java.nio.file.Path;
import org.consort.Provisional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The context of a protocol that adapts an existing consensus engine, with support for the engine's own threads and
 * files. Only a protocol that is not {@linkplain ProtocolFactory#isDeterministic deterministic} may use it.
 */
@Provisional
@ProviderType
public interface EngineContext extends ProtocolContext {

    /**
     * Asks the host to call {@link Protocol#flush} or, if the protocol has not started yet,
     * {@link EngineProtocol#prepare}. Any thread may call this at any time, even after {@link Protocol#close}. It never
     * blocks, and several requests may share one call.
     */
    void wakeUp();

    /**
     * Creates an empty directory, which other users can't read, in the node's data directory. The protocol must delete
     * the directory when it is no longer needed. If the process dies first, the node deletes it at its next start. Any
     * thread may call this, and it may block.
     *
     * @throws IOException if the data directory is not writable
     */
    Path createTempDirectory() throws IOException;
}
