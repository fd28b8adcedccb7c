package org.consort.host.kernel.modules;

import org.consort.ProtocolStack;
import org.consort.host.base.network.NetworkPath;
import org.consort.spi.Settings;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A stack as this node runs it: the factory and the settings of its machines, and the network path that their frames
 * take.
 */
public record ResolvedStack(ProtocolFactory factory, Settings settings, NetworkPath path) {

    /** How the log names it, if the group runs on this transport. */
    public ProtocolStack over(String transport) {
        return new ProtocolStack(factory.type(), transport, settings.values());
    }

    /** Whether it certainly keeps a log on disk. */
    public boolean isDurable() {
        return factory.isDurable(settings);
    }

    /** Whether it certainly keeps no log on disk. The stand-in of a protocol that is being updated can't say that. */
    public boolean isInMemory() {
        return !(factory instanceof ProtocolStandIn) && !factory.isDurable(settings);
    }
}
