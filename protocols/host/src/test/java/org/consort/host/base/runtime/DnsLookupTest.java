package org.consort.host.base.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class DnsLookupTest {

    private static final List<String> OF_A_POD = List.of("search other.local svc.local", "options ndots:2 timeout:1");
    private static final int HEADER_BYTES = 12;

    private volatile int lastByte = 1;

    @Test
    void lookup_follows_the_dns_search_list_and_caches_nothing() throws Exception {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            new Thread(() -> serve(server)).start();
            DnsLookup lookup = new DnsLookup("dns://127.0.0.1:" + server.getLocalPort(), OF_A_POD, List.of());

            assertEquals(List.of("10.0.0.1"), lookup.addressesOf("shop"));
            lastByte = 2;
            assertEquals(List.of("10.0.0.2"), lookup.addressesOf("shop"));
            assertThrows(UnknownHostException.class, () -> lookup.addressesOf("mail"));
            assertThrows(UnknownHostException.class, () -> lookup.addressesOf("ldap://127.0.0.1:1/shop"));
        }
    }

    @Test
    void lookup_continues_after_a_search_domain_whose_servers_fail() throws Exception {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            new Thread(() -> serve(server)).start();
            DnsLookup lookup = new DnsLookup(
                    "dns://127.0.0.1:" + server.getLocalPort(), List.of("search broken svc.local"), List.of());

            assertEquals(List.of("10.0.0.1"), lookup.addressesOf("shop"));
            assertThrowsExactly(IOException.class, () -> lookup.addressesOf("mail"));
        }
    }

    @Test
    void name_with_at_least_ndots_dots_is_tried_before_the_search_list() {
        DnsLookup lookup = new DnsLookup("dns:", OF_A_POD, List.of());

        assertEquals(List.of("a.b.other.local", "a.b.svc.local", "a.b"), lookup.namesToTry("a.b"));
        assertEquals("a.b.c", lookup.namesToTry("a.b.c").get(0));
        assertEquals(List.of("a."), lookup.namesToTry("a."));
    }

    @Test
    void a_name_in_the_hosts_file_needs_no_name_server() throws Exception {
        List<String> hosts = List.of("", "10.0.0.1 a shop", "# 10.0.0.2 shop", "10.0.0.3 mail # shop", "fd00::4\tSHOP");

        assertEquals(
                List.of("10.0.0.1", "fd00::4"),
                new DnsLookup("dns://127.0.0.1:1", OF_A_POD, hosts).addressesOf("shop"));
    }

    @Test
    void an_ip_address_needs_no_name_server() throws Exception {
        DnsLookup lookup = new DnsLookup("dns://127.0.0.1:1", OF_A_POD, List.of());

        assertEquals(List.of("10.0.0.1"), lookup.addressesOf("10.0.0.1"));
        assertEquals(List.of("fd00::4"), lookup.addressesOf("[fd00::4]"));
    }

    /**
     * Runs a minimal DNS server that resolves only shop.svc.local, and fails in the domain "broken". See RFC 1035,
     * section 4.1.
     */
    private void serve(DatagramSocket server) {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                server.receive(query);
                String question =
                        new String(query.getData(), HEADER_BYTES, query.getLength() - HEADER_BYTES, ISO_8859_1);
                ByteBuffer answer = ByteBuffer.wrap(query.getData()).position(query.getLength());
                boolean isKnown = question.startsWith("\4shop\3svc\5local\0");
                boolean fails = question.contains("\6broken\0");
                answer.putShort(2, (short) (isKnown ? 0x8580 : fails ? 0x8582 : 0x8583));
                if (isKnown) {
                    answer.putShort(6, (short) 1)
                            .putShort((short) 0xc00c)
                            .putInt(0x0001_0001)
                            .putInt(30);
                    answer.putShort((short) 4).put(new byte[] {10, 0, 0, (byte) lastByte});
                }
                server.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
            }
        } catch (IOException closed) {
            // The test has ended and closed the socket.
        }
    }
}
