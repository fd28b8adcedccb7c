package org.consort.testkit.transport;

import org.consort.spi.transport.Transport;

/**
 * Runs the whole transport contract over encrypted links. In addition, it checks that no node can get a link without
 * authentication.
 */
public abstract class SecureTransportContract extends TransportContract implements AuthenticationContract {

    @Override
    protected final Transport open() {
        return SecureTransports.encrypted(openUnauthenticated(), "the contract's secret");
    }
}
