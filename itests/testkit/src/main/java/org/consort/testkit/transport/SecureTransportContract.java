package org.consort.testkit.transport;

import org.consort.spi.transport.Transport;

/** The whole transport contract over encrypted links. In addition, no node may get a link without authentication. */
public abstract class SecureTransportContract extends TransportContract implements AuthenticationContract {

    @Override
    protected final Transport open() {
        return SecureTransports.encrypted(openUnauthenticated(), "the contract's secret");
    }
}
