package org.consort.aeron;

import java.util.Map;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.TransportContract;
import org.junit.jupiter.api.Tag;

/**
 * Runs the transport contract with buffers so small that nearly every frame is split, is moved within its buffer, needs
 * a larger buffer, or waits for space in Aeron's log buffer.
 */
@Tag("full")
class SmallBuffersContractTest extends TransportContract {

    @Override
    protected Transport open() {
        return new AeronTransportFactory()
                .open(new Settings(
                        "transport aeron",
                        Map.of(
                                "port", "0",
                                "term.bytes", "65536",
                                "mtu.bytes", "1408",
                                "receive.buffer.bytes", "4096",
                                "queue.limit.bytes", "2000000")));
    }
}
