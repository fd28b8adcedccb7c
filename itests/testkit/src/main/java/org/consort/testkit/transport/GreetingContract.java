package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;

/** Tests greetings, with which a node finds out which member is at an address, or why no member is there. */
public interface GreetingContract extends UsesTestBed {

    /**
     * The number of silent connections that the test opens. It exceeds the number of connections with an incomplete
     * handshake that a transport should keep.
     */
    int SILENT_CONNECTIONS = 600;

    /**
     * Converts a transport's address to the socket address on which it listens. Override this method if addresses are
     * not of the form {@code host:port}.
     */
    default SocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    @Test
    default void greeting_identifies_the_member_at_an_address_without_creating_a_link() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.runOnChannel(open -> open.greet(b.address()));
        a.until("greeted " + b.address() + " b#1");
        assertEquals(0, b.count("inUp"));
        assertEquals(0, a.count("up"));
    }

    @Test
    default void greeting_a_closed_port_is_refused_without_crash_evidence() {
        Transport gone = bed().transport();
        String address = gone.address();
        gone.close();
        TestMember a = bed().member("a");
        a.runOnChannel(open -> open.greet(address));
        a.until("refused " + address + " NOBODY");
        assertEquals(0, a.count("crashed"), "no link was ever up");
    }

    @Test
    default void greeting_a_node_outside_the_group_is_refused_with_no_such_group() {
        Transport there = bed().transport();
        bed().member(there, "other", new MemberId("b", 1));
        TestMember a = bed().member("a");
        a.runOnChannel(open -> open.greet(there.address()));
        a.until("refused " + there.address() + " NO_SUCH_GROUP");
    }

    @Test
    default void connection_between_two_nodes_with_the_same_name_is_refused() {
        TestMember a = bed().member("a");
        TestMember twin = bed().member(bed().transport(), "g", new MemberId("a", 2));
        a.runOnChannel(open -> open.greet(twin.address()));
        a.until("refused " + twin.address() + " SAME_NAME");
        twin.runOnChannel(open -> open.connect(a.id(), a.address()));
        twin.until("refused " + a.address() + " SAME_NAME");
        assertEquals(0, a.count("inUp"));
        assertEquals(0, a.count("crashed") + twin.count("crashed"));
    }

    @Test
    default void flood_of_silent_connections_does_not_prevent_a_member_from_linking() throws IOException {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        List<SocketChannel> silent = new ArrayList<>();
        try {
            for (int i = 0; i < SILENT_CONNECTIONS; i++) {
                silent.add(SocketChannel.open(socketAddress(b.address())));
            }
            a.link(b);
            assertEquals(0, a.count("refused"));
        } finally {
            for (SocketChannel each : silent) {
                each.close();
            }
        }
    }

    @Test
    default void greeting_the_nodes_own_address_is_refused_as_self() {
        TestMember a = bed().member("a");
        a.runOnChannel(open -> open.greet(a.address()));
        a.until("refused " + a.address() + " SELF");
    }

    @Test
    default void greeting_a_malformed_address_is_refused_and_the_channel_keeps_working() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.runOnChannel(open -> open.greet("no address at all"));
        a.until("refused no address at all");
        a.link(b);
    }
}
