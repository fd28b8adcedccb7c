package org.consort.tcp;

import java.util.Map;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.SecureTransportContract;

class SecureContractTest extends SecureTransportContract {

    @Override
    public Transport openUnauthenticated() {
        return new TcpTransportFactory().open(new Settings("transport tcp", Map.of("port", "0")));
    }
}
