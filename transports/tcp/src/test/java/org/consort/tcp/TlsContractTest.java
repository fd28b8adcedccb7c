package org.consort.tcp;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.certificates.Authority;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.TransportContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the complete transport contract over mutual TLS. */
@Tag("full")
class TlsContractTest extends TransportContract {

    @TempDir
    private static Path folder;

    private static Map<String, String> settings = Map.of();

    /** Creates one certificate that is valid for all member names that the contract tests use. */
    @BeforeAll
    static void certify() {
        Authority authority = new Authority(folder, "authority");
        Path everybody = authority.member("a", as -> {
            List.of("b", "c", "d", "e", "elsewhere", "child", "parent", "x").forEach(as::addSanDnsName);
            return as;
        });
        settings = new HashMap<>(Nodes.tls(authority, everybody));
        settings.put("port", "0");
    }

    @Override
    protected Transport open() {
        return new TcpTransportFactory().open(new Settings("transport tcp", settings));
    }
}
