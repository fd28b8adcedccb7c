package org.consort.aeron;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.consort.spi.Settings;
import org.consort.testkit.transport.Await;
import org.consort.testkit.transport.RecordingHandler;

/** Creates transports and handlers for the Aeron-specific tests. */
final class Nodes {

    static final Await AWAIT = Await.real(20_000);

    private Nodes() {}

    static AeronTransport open(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of("port", "0"));
        all.putAll(settings);
        return new AeronTransport(AeronSettings.read(new Settings("transport aeron", all)));
    }

    static RecordingHandler recorder() {
        return new RecordingHandler(AWAIT);
    }

    static void until(String what, BooleanSupplier condition) {
        AWAIT.until(what, condition);
    }

    static long counter(AeronTransport transport, String name) {
        return transport.statistics().number(name);
    }
}
