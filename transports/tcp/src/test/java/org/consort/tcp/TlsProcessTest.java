package org.consort.tcp;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.consort.certificates.Authority;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.ProcessContract;
import org.junit.jupiter.api.BeforeAll;

/** Runs the multi-process contract tests over TLS, to check that crashes are detected just as they are without TLS. */
class TlsProcessTest extends ProcessContract {

    /** The folder for the certificates. It has a fixed path so that the child processes can find it too. */
    private static final Path FOLDER = Path.of("target", "tls-process");

    @BeforeAll
    static void certify() {
        new Authority(FOLDER, "authority").member("parent", as -> as.addSanDnsName("child"));
    }

    @Override
    protected Transport open(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of(
                "tls.keystore", FOLDER.resolve("parent.p12").toString(),
                "tls.truststore", FOLDER.resolve("trusted.p12").toString(),
                "tls.password", FOLDER.resolve("password").toString()));
        all.putAll(settings);
        // A process that has just started needs time for its first signatures, especially on a busy machine.
        all.put("handshake.ms", settings.containsKey("handshake.ms") ? "5000" : "30000");
        return Nodes.open(all);
    }

    /**
     * Disables the inherited test. It cannot pass over TLS, because the JVM's TLS implementation allocates memory for
     * each record.
     */
    @Override
    protected void small_frames_allocate_no_garbage_at_the_sender_or_the_receiver() {}
}
