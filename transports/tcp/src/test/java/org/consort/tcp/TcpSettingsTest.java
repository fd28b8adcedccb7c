package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.consort.links.Endpoint;
import org.consort.spi.Settings;
import org.consort.spi.transport.TransportFactory;
import org.junit.jupiter.api.Test;

class TcpSettingsTest {

    private static TcpSettings read(String... pairs) {
        Map<String, String> values = new java.util.HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(pairs[i], pairs[i + 1]);
        }
        return TcpSettings.read(new Settings("transport tcp", values));
    }

    private static void refused(String expected, String... pairs) {
        String said =
                assertThrows(IllegalArgumentException.class, () -> read(pairs)).getMessage();
        assertTrue(said.contains(expected), said);
    }

    @Test
    void transport_listens_on_loopback_at_the_documented_port_by_default() {
        assertEquals(new Endpoint("127.0.0.1", 7800), read().links().bind());
        assertEquals("127.0.0.1:7800", read().links().address(7800));
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_known_name() {
        refused("'prot'; closest match: 'port'", "prot", "7800");
        refused("closest match: 'crash.evidence'", "crash.evidense", "true");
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
    void tls_requires_all_its_file_settings_and_makes_a_public_port_count_as_protected() {
        String[] open = {"bind", "0.0.0.0", "advertised", "a"};
        String[] secured = Arrays.copyOf(open, 10);
        List<String> names = TlsFiles.KNOWN;
        for (int i = 0; i < names.size(); i++) {
            secured[4 + 2 * i] = names.get(i);
            secured[5 + 2 * i] = "file";
        }
        assertTrue(read(open).isExposed());
        assertFalse(read(secured).isExposed());
        refused("set all of them", Arrays.copyOf(secured, 8));
        refused("closest match: 'tls.keystore'", "tls.keystor", "file");
    }

    @Test
    void error_for_a_port_in_use_names_the_port_and_the_cause() {
        TcpTransport first = Nodes.open(Map.of());
        String port = first.address().substring(first.address().lastIndexOf(':') + 1);
        for (String io : new String[] {"auto", "nio"}) {
            String said = assertThrows(UncheckedIOException.class, () -> Nodes.open(Map.of("port", port, "io", io)))
                    .getMessage();
            assertTrue(said.contains("127.0.0.1:" + port) && said.contains("in use by another process"), said);
        }
        first.close();
    }

    @Test
    void binding_to_an_address_of_another_machine_fails_with_a_suggested_fix() {
        for (String io : new String[] {"auto", "nio"}) {
            String said = assertThrows(
                            UncheckedIOException.class, () -> Nodes.open(Map.of("bind", "192.0.2.1", "io", io)))
                    .getMessage();
            assertTrue(said.contains("192.0.2.1") && said.contains("set 'bind'"), said);
        }
    }

    @Test
    void service_loader_finds_the_tcp_transport_factory() {
        assertTrue(ServiceLoader.load(TransportFactory.class).stream()
                .anyMatch(provider -> provider.get().type().equals("tcp")));
    }
}
