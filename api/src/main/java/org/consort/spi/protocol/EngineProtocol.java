package org.consort.spi.protocol;

import java.io.IOException;
import org.consort.Provisional;

/**
 * A protocol that adapts an existing consensus engine, which has to be loaded before the protocol can start. Its
 * factory is not {@linkplain ProtocolFactory#isDeterministic deterministic}. The engine's threads use the
 * {@link EngineContext}.
 */
@Provisional
public interface EngineProtocol extends Protocol {

    /**
     * Performs work that is slow or may fail, such as loading an engine or checking a disk, before the group starts to
     * depend on this protocol. Only called if the protocol is not {@linkplain ProtocolFactory#isDeterministic
     * deterministic}: before a member agrees to switch to it, and before a joiner asks to be admitted. The host repeats
     * the call until it returns true, for at most 20 seconds.
     *
     * <p>A prepared instance may be closed without being started. An instance may also be started without this call,
     * for example at a bootstrap node.
     *
     * @return false while another thread does the work; call {@link EngineContext#wakeUp} when it has finished
     * @throws IOException if this node can't run the protocol. The switch or the join is refused with the exception's
     *     message, and the group continues
     */
    boolean prepare() throws IOException;
}
