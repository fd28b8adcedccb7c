package org.consort.host.kernel.modules;

import org.consort.ProtocolStack;
import org.consort.host.base.network.NetworkPath;
import org.consort.spi.Settings;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A stack that is resolved to what this node needs to run it: the protocol's factory and settings, and the network path
 * that the protocol's frames take.
 */
public record ResolvedStack(ProtocolFactory factory, Settings settings, NetworkPath path) {

    /** Returns the description of this stack as it appears in the log, with the given transport. */
    public ProtocolStack over(String transport) {
        return new ProtocolStack(factory.type(), transport, settings.values());
    }

    /** Returns true if this stack is known to keep a log on disk. */
    public boolean isDurable() {
        return factory.isDurable(settings);
    }

    /**
     * Returns true if this stack is known to keep no log on disk. For the stand-in of a protocol that is being updated,
     * that is not known.
     */
    public boolean isInMemory() {
        return !(factory instanceof ProtocolStandIn) && !factory.isDurable(settings);
    }
}
