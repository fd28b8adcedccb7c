package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.consort.MemberId;
import org.consort.spi.transport.Channel;
import org.junit.jupiter.api.Test;

/** Tests crash reports, in which another process reports over a plain TCP connection that a member has died. */
public interface CrashReportContract extends UsesTestBed {

    @Test
    default void a_crash_report_reaches_the_handler_after_its_member_has_ended() {
        TestMember dead = bed().member(bed().transport(), "g", new MemberId("child", 7));
        TestMember b = bed().member(bed().transport(), "g", new MemberId("parent", 1));
        byte[] message = ForeignProcess.crashReport(dead, "exit code 137".getBytes(StandardCharsets.UTF_8));
        dead.close();
        int bursts = b.bursts();

        byte[] answer = ForeignProcess.send(b.address(), message);

        b.until("reported child#7 exit code 137");
        bed().await().until("the burst ends", () -> b.bursts() > bursts);
        assertTrue(answer.length > 0, "the sender learns that the report has arrived");
        assertFalse(new String(answer, StandardCharsets.ISO_8859_1).contains("parent"), "it learns no name");
        assertEquals(0, b.count("crashed") + b.count("inUp"));
    }

    @Test
    default void a_crash_report_for_an_unknown_group_is_not_answered() {
        TestMember dead = bed().member("a");
        TestMember other = bed().member(bed().transport(), "other", new MemberId("b", 1));
        byte[] message = ForeignProcess.crashReport(dead, new byte[10]);
        assertEquals(0, ForeignProcess.send(other.address(), message).length);
        assertEquals(0, other.count("reported"));
    }

    @Test
    default void crash_report_at_the_size_limit_is_delivered_and_a_larger_one_is_rejected() {
        TestMember dead = bed().member("a");
        TestMember b = bed().member("b");
        String longest = "x".repeat(Channel.REPORT_LIMIT_BYTES);
        byte[] message = ForeignProcess.crashReport(dead, longest.getBytes(StandardCharsets.UTF_8));
        assertTrue(ForeignProcess.send(b.address(), message).length > 0);
        b.until("reported a#1 " + longest);
        assertThrows(
                IllegalArgumentException.class,
                () -> dead.channel().crashReport(new byte[Channel.REPORT_LIMIT_BYTES + 1]));
    }
}
