package org.consort.architecture.planted;

import org.consort.spi.Timelines;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.VoterSet;

/** Mentions a provisional type, calls a provisional method, and overrides another one. */
public interface Unpromised extends ProtocolFactory {

    VoterSet voters();

    @Override
    default boolean isDeterministic() {
        return Timelines.forces(Timelines.sibling(0, 1)) == 0;
    }
}
