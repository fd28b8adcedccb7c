package org.consort.tcp;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.consort.certificates.Authority;
import org.consort.spi.Settings;
import org.consort.testkit.transport.Await;
import org.consort.testkit.transport.RecordingHandler;

/** Creates transports and handlers for the TCP-specific tests. */
final class Nodes {

    static final Await AWAIT = Await.real(20_000);

    private Nodes() {}

    static TcpTransport open(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of("port", "0"));
        all.putAll(settings);
        return new TcpTransport(TcpSettings.read(new Settings("transport tcp", all)));
    }

    /** Returns the TLS settings of a node that has the given key store and trusts the given authority. */
    static Map<String, String> tls(Authority authority, Path keys) {
        return Map.of(
                "tls.keystore", keys.toString(),
                "tls.truststore", authority.trusted().toString(),
                "tls.password", authority.password().toString());
    }

    static RecordingHandler recorder() {
        return new RecordingHandler(AWAIT);
    }

    static void until(String what, BooleanSupplier condition) {
        AWAIT.until(what, condition);
    }

    static long counter(TcpTransport transport, String name) {
        return transport.statistics().number(name);
    }
}
