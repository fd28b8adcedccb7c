package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.ServiceLoader;
import org.consort.links.Endpoint;
import org.consort.spi.Settings;
import org.consort.spi.transport.TransportFactory;
import org.junit.jupiter.api.Test;

class AeronSettingsTest {

    private static AeronSettings read(String... pairs) {
        Map<String, String> values = new java.util.HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(pairs[i], pairs[i + 1]);
        }
        return AeronSettings.read(new Settings("transport aeron", values));
    }

    private static void refused(String expected, String... pairs) {
        String said =
                assertThrows(IllegalArgumentException.class, () -> read(pairs)).getMessage();
        assertTrue(said.contains(expected), said);
    }

    @Test
    void transport_listens_on_loopback_at_the_documented_port_by_default() {
        assertEquals(new Endpoint("127.0.0.1", 7900), read().links().bind());
        assertEquals("127.0.0.1:7900", read().links().address(7900));
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_known_name() {
        refused("'prot'; closest match: 'port'", "prot", "7900");
        refused("closest match: 'crash.evidence'", "crash.evidense", "true");
    }

    @Test
    void tls_settings_are_rejected_as_unsupported() {
        refused("'tls.keystore' is not supported, because Aeron has no TLS", "tls.keystore", "a.p12");
    }

    @Test
    void invalid_setting_values_are_refused() {
        refused("port", "port", "65536");
        refused("loops", "loops", "0");
        refused("bind", "bind", "127.0.0.1:80");
        refused("advertised", "advertised", "a:b:c");
        refused("crash.evidence", "crash.evidence", "yes");
    }

    @Test
    void error_for_a_port_in_use_names_the_port_and_the_cause() {
        AeronTransport first = Nodes.open(Map.of());
        String port = first.address().substring(first.address().lastIndexOf(':') + 1);
        String said = assertThrows(UncheckedIOException.class, () -> Nodes.open(Map.of("port", port)))
                .getMessage();
        assertTrue(said.contains("127.0.0.1:" + port) && said.contains("in use by another process"), said);
        first.close();
    }

    @Test
    void port_that_is_in_use_only_for_udp_is_also_reported() throws Exception {
        try (DatagramSocket taken = takenByUdpAlone()) {
            String port = String.valueOf(taken.getLocalPort());
            String said = assertThrows(UncheckedIOException.class, () -> Nodes.open(Map.of("port", port)))
                    .getMessage();
            assertTrue(said.contains("UDP") && said.contains("in use by another process"), said);
        }
    }

    /**
     * Returns a UDP socket on a port that is free for TCP. The port is below the ephemeral range, because an outgoing
     * connection could otherwise take the same port number for TCP.
     */
    private static DatagramSocket takenByUdpAlone() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int port = 20_000; port < 30_000; port++) {
            try (ServerSocket free = new ServerSocket(port, 1, loopback)) {
                return new DatagramSocket(free.getLocalPort(), loopback);
            } catch (BindException taken) {
                // Try the next port.
            }
        }
        throw new IOException("no port is free");
    }

    @Test
    void invalid_or_inconsistent_driver_settings_are_rejected() {
        refused("power of two", "term.bytes", "100000");
        refused("multiple of 32", "mtu.bytes", "1500");
        refused("half of 'term.bytes'", "mtu.bytes", "65504", "term.bytes", "65536");
        refused("set 'directory'", "driver", "external");
    }

    @Test
    void error_for_too_little_driver_space_states_the_available_and_the_needed_size() {
        String said = assertThrows(
                        IllegalStateException.class, () -> Nodes.open(Map.of("directory.limit.bytes", "20000000")))
                .getMessage();
        assertTrue(said.contains("19.1 MiB") && said.contains("the driver and one peer need 28.0 MiB"), said);
    }

    @Test
    void binding_to_an_address_of_another_machine_fails_with_a_suggested_fix() {
        String said = assertThrows(UncheckedIOException.class, () -> Nodes.open(Map.of("bind", "192.0.2.1")))
                .getMessage();
        assertTrue(said.contains("192.0.2.1") && said.contains("set 'bind'"), said);
    }

    @Test
    void service_loader_finds_the_aeron_transport_factory() {
        assertTrue(ServiceLoader.load(TransportFactory.class).stream()
                .anyMatch(provider -> provider.get().type().equals("aeron")));
    }
}
