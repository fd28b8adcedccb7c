package org.consort.aeron;

import java.util.Map;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.SecureTransportContract;
import org.junit.jupiter.api.Tag;

@Tag("full")
class SecureContractTest extends SecureTransportContract {

    @Override
    public Transport openUnauthenticated() {
        return new AeronTransportFactory().open(new Settings("transport aeron", Map.of("port", "0")));
    }
}
