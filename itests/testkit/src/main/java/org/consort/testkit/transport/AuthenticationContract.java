package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.consort.MemberId;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;

/**
 * Tests authenticated channels. A node that fails to authenticate gets no link, and does not learn the name of any
 * member.
 */
public interface AuthenticationContract extends UsesTestBed {

    /** Opens a transport without authentication, at a free address of this machine. */
    Transport openUnauthenticated();

    private Transport transport() {
        return bed().keep(openUnauthenticated());
    }

    /** Creates a member of the group {@code g} on the given transport, which may be secured. */
    private TestMember member(Transport transport, String name) {
        return bed().member(transport, "g", new MemberId(name, 1));
    }

    @Test
    default void members_with_the_same_secret_can_greet_and_link_to_each_other() {
        TestMember a = member(SecureTransports.encrypted(transport(), "right"), "a");
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        a.runOnChannel(open -> open.greet(b.address()));
        a.until("greeted " + b.address() + " b#1");
        a.link(b);
        b.link(a);
    }

    @Test
    default void connections_between_members_with_different_secrets_are_denied_in_both_directions() {
        TestMember a = member(SecureTransports.encrypted(transport(), "wrong"), "a");
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        denied(a, b);
        denied(b, a);
    }

    @Test
    default void connection_with_a_different_security_level_is_denied() {
        TestMember a = member(SecureTransports.authenticated(transport(), "right"), "a");
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        denied(a, b);
    }

    @Test
    default void unauthenticated_node_is_denied_and_learns_no_member_name() {
        TestMember a = member(SecureTransports.unprotected(transport()), "a");
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        denied(a, b);
        denied(b, a);
    }

    private void denied(TestMember a, TestMember b) {
        a.runOnChannel(open -> open.greet(b.address()));
        a.until("refused " + b.address() + " DENIED");
        a.runOnChannel(open -> open.connect(b.id(), b.address()));
        a.until("refused " + b.address() + " DENIED", 2);
        assertEquals(0, a.count("greeted") + a.count("up") + b.count("inUp"));
        assertEquals(0, a.count("crashed") + b.count("crashed"));
    }

    @Test
    default void members_at_security_level_none_link_without_authentication() {
        TestMember a = member(SecureTransports.unprotected(transport()), "a");
        TestMember b = member(SecureTransports.unprotected(transport()), "b");
        a.link(b);
        b.link(a);
    }

    @Test
    default void tampered_crash_report_is_not_delivered() {
        TestMember a = member(SecureTransports.encrypted(transport(), "right"), "a");
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        byte[] message = ForeignProcess.crashReport(a, "over".getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < message.length; i++) {
            byte[] changed = message.clone();
            changed[i] ^= 1;
            ForeignProcess.send(b.address(), changed);
        }
        ForeignProcess.send(b.address(), message);
        b.until("reported a#1 over");
        // One tampered copy may be accepted: the minor version is the only byte that may differ.
        assertTrue(b.count("reported") <= 2, () -> b.events().toString());
        assertEquals(b.count("reported a#1 over"), b.count("reported"));
    }

    @Test
    default void crash_report_with_a_wrong_or_missing_secret_is_not_delivered() {
        TestMember b = member(SecureTransports.encrypted(transport(), "right"), "b");
        for (Transport stranger : List.of(
                SecureTransports.encrypted(transport(), "wrong"),
                SecureTransports.unprotected(transport()),
                transport())) {
            TestMember a = member(stranger, "a");
            ForeignProcess.send(b.address(), ForeignProcess.crashReport(a, new byte[10]));
        }
        TestMember friend = member(SecureTransports.encrypted(transport(), "right"), "c");
        ForeignProcess.send(b.address(), ForeignProcess.crashReport(friend, new byte[0]));
        b.until("reported c#1");
        assertEquals(1, b.count("reported"), () -> b.events().toString());
    }

    @Test
    default void link_cut_by_the_receiver_is_reconnected() {
        TestMember a = member(transport(), "a");
        TestMember b = member(transport(), "b");
        a.link(b);
        b.runOnChannel(open -> open.cut(a.id(), "it is to"));
        b.until("inDown a#1");
        a.until("down b#1");
        b.until("inUp a#1", 2);
    }
}
