package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.member.MemberParts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The simulation runs whole groups of them. This shows which requests count. */
class RemainingCopiesTest {

    private static final List<String> ALL = List.of("a", "b", "c");

    private final TestCluster cluster = new TestCluster("a", "b", "c");
    private RemainingCopies copies;
    /** The state of the requesting nodes. */
    private StateCopy retained = StateCopy.NONE;

    @BeforeEach
    void cut_off_a_member() {
        cluster.startAll("a", "b", "c");
        cluster.network.cutBoth("at-a", "at-b");
        cluster.network.cutBoth("at-a", "at-c");
        cluster.network.await("a waits", () -> cluster.group("a").state() == Group.State.BLOCKED);
        copies = MemberParts.remainingCopies(
                ((HostedGroup) cluster.group("a")).local().orElseThrow());
    }

    /**
     * A node may have asked, joined a member that is out of reach, and be the only one with its state now. Its request
     * was on the way for long.
     */
    @Test
    void only_requests_count_that_were_sent_after_all_others_had_asked() {
        ask("b", 1, 0, ALL);
        long old = copies.round();
        ask("c", 1, 0, ALL);
        ask("b", 1, old, ALL);
        ask("c", 1, copies.round(), ALL);
        assertEquals(false, copies.noOtherNodeHasState());

        ask("b", 1, copies.round(), ALL);
        assertEquals(true, copies.noOtherNodeHasState());

        ask("c", 2, copies.round(), ALL);
        assertEquals(false, copies.noOtherNodeHasState());
    }

    @Test
    void a_node_that_only_others_remember_has_to_ask_too() {
        confirm("b", List.of("a", "c", "d"));
        confirm("c", ALL);
        assertEquals(false, copies.noOtherNodeHasState());

        confirm("d", List.of("d"));
        confirm("b", List.of("a", "c", "d"));
        confirm("c", ALL);
        assertEquals(true, copies.noOtherNodeHasState());
    }

    @Test
    void a_member_that_has_lost_its_files_does_not_count() {
        for (List<String> remembered : List.of(List.<String>of(), List.of("b"))) {
            confirm("b", remembered);
            confirm("c", ALL);
            confirm("b", remembered);
            assertEquals(false, copies.noOtherNodeHasState(), "b remembers " + remembered);
            assertEquals(Set.of("b"), copies.withoutFiles());
        }
    }

    /** They may be members of another group of the same name. */
    @Test
    void nodes_that_nobody_remembers_do_not_count() {
        for (int i = 0; i < 300; i++) {
            ask("z" + i, 1, 0, List.of("z" + i, "w"));
        }
        confirm("b", ALL);
        confirm("c", ALL);
        confirm("b", ALL);
        assertEquals(true, copies.noOtherNodeHasState());

        confirm("c", List.of("a", "b", "c", "d"));
        assertEquals(false, copies.noOtherNodeHasState());
        assertEquals(Set.of("d"), copies.unheard());
    }

    @Test
    void a_node_that_was_never_in_the_group_changes_nothing() {
        confirm("b", ALL);
        confirm("c", ALL);
        confirm("b", ALL);

        ask("z", 1, 0, List.of("z"));

        assertEquals(true, copies.noOtherNodeHasState());
    }

    /** The other node has everything that this one has, so there is nothing to save. */
    @Test
    void a_blocked_member_yields_to_newer_retained_state_without_a_file() {
        Group a = cluster.group("a");
        List<Path> files = cluster.rescueFiles("a");
        StateCopy newer = new StateCopy(StateCopy.Kind.RETAINED, false, a.view().timeline(), 1, 1_000_000);

        cluster.network.await("a yields", () -> {
            retained = newer;
            ask("b", 1, copies.round(), ALL);
            retained = StateCopy.NONE;
            ask("c", 1, copies.round(), ALL);
            return a.stateDetail().contains("has retained newer state");
        });
        cluster.network.run(1_000);

        assertEquals(List.of(), files);
    }

    private void confirm(String name, List<String> others) {
        ask(name, 1, 0, others);
        ask(name, 1, copies.round(), others);
    }

    private void ask(String name, int incarnation, long repeated, List<String> others) {
        Member joiner = new Member(0, new MemberId(name, Long.MAX_VALUE / 4 + incarnation), Map.of(), Map.of());
        copies.asked(
                new JoinRequest(joiner, "", List.of(), List.of(), retained, others, repeated, LogPosition.NONE), 0);
    }
}
