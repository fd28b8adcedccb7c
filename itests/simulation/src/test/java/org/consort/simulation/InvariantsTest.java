package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.host.HostInternals;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.End;
import org.consort.host.member.LocalMember;
import org.consort.host.member.MemberParts;
import org.consort.spi.ByteWriter;
import org.junit.jupiter.api.Test;

/** Plants bugs in a member, and tests that the simulator fails the run although the group itself would heal. */
class InvariantsTest extends Scenarios {
    @Test
    void member_that_sends_after_it_has_ended_fails_the_run() {
        assertCaught("it sends after it has ended", member -> {
            MemberId other = cluster.group("a").self();
            member.context().finish(End.MUST_REJOIN, "planted");
            MemberParts.sender(member)
                    .send(
                            other,
                            FrameKind.CATCH_UP,
                            new ByteWriter(),
                            member.context().now());
        });
    }

    @Test
    void member_that_stores_after_it_has_ended_fails_the_run() {
        assertCaught("a member that has ended abandons its log", member -> {
            member.context().finish(End.MUST_REJOIN, "planted");
            MemberParts.storage(member).abandon();
        });
    }

    @Test
    void failed_assertion_fails_the_run() {
        assertCaught(
                "view 3 after view 3",
                member -> MemberParts.membership(member).install(member.state().view()));
    }

    @Test
    void parts_that_disagree_after_a_step_fail_the_run() {
        assertCaught(
                "a member has no protocol",
                member -> MemberParts.membership(member).stopProtocol());
    }

    private void assertCaught(String violation, Consumer<LocalMember> bug) {
        cluster.startAll("a", "b", "c");
        LocalMember member = HostInternals.member(cluster.group("c"));
        member.context().execute(() -> bug.accept(member));
        AssertionError caught = assertThrows(AssertionError.class, () -> cluster.run(100));
        assertTrue(caught.getMessage().contains(violation), caught.getMessage());
    }
}
