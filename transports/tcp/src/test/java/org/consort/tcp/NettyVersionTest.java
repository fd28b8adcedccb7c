package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the intended Netty version is on the class path. The full test tier runs the contract tests a second time
 * with another Netty version.
 */
class NettyVersionTest {

    @Test
    void tests_run_on_the_intended_netty_version() {
        for (String part : List.of("common", "buffer", "handler", "transport", "transport-classes-epoll")) {
            Version version = Version.identify().get("netty-" + part);
            assertTrue(
                    version.artifactVersion().startsWith(System.getProperty("consort.netty", "4.2")),
                    version::toString);
        }
    }
}
