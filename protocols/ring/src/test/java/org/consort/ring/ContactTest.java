package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

/**
 * Tests when a member's death may reduce the required quorum. In these scenarios, the members that die had already
 * continued without the survivors, so the survivors must not continue.
 */
class ContactTest {

    private static final long LONG = 3_000;

    /**
     * Of five members, a, b and c form a new view. Member e learns of that, but d does not. Then a and b die, and c is
     * alone in the later view. The information that e has must prevent the older member d from continuing together with
     * e.
     */
    @Test
    void survivors_do_not_continue_if_one_of_them_knows_that_the_dead_members_had_excluded_it() {
        ProtocolSim sim = started(silent(1, 5));
        run(sim, 60);
        apart(sim, "c", "d");
        apart(sim, "c", "e");
        sim.inject(new Fault.Cut("a", "d", 60));
        sim.inject(new Fault.Cut("b", "d", 60));
        sim.inject(new Fault.Cut("a", "e", 200));
        sim.inject(new Fault.FalseSuspicion("a", "d", 1_000));
        sim.inject(new Fault.FalseSuspicion("a", "e", 1_000));
        untilView(sim, "a", 2);
        untilView(sim, "b", 2);
        untilView(sim, "c", 2);
        assertEquals(3, sim.view("c").orElseThrow().size());
        sim.inject(new Fault.FalseSuspicion("e", "a", 1_000));
        sim.inject(new Fault.Crash("b", true, -1));
        run(sim, 40);
        sim.inject(new Fault.Crash("a", true, -1));
        run(sim, 1_500);
        assertEquals(1, sim.view("d").orElseThrow().number(), "d must not continue; c is " + sim.view("c"));
        sim.result().orThrow("");
    }

    /**
     * The view that admits d also contains c. But c becomes unreachable, and the view is decided without c's vote,
     * because an accepted proposal is never changed. Then a and b die. Member c must not treat either of them as having
     * died in contact with c.
     */
    @Test
    void member_that_missed_the_vote_on_a_view_containing_it_does_not_continue_when_the_deciders_die() {
        ProtocolSim sim = started(silent(1, 3));
        run(sim, 60);
        List<Integer> kinds = new ArrayList<>();
        sim.tap((from, to, body) -> {
            int kind = body.get(0);
            if (kind == MessageKind.PROPOSE && !kinds.contains(kind)) {
                cut(sim, "a", "c", 700);
            }
            if (kind == MessageKind.INSTALL && !kinds.contains(kind)) {
                cut(sim, "b", "c", 100);
            }
            kinds.add(kind);
        });
        sim.inject(new Fault.Join("d"));
        untilView(sim, "d", 2);
        sim.inject(new Fault.Crash("a", true, -1));
        sim.inject(new Fault.Crash("b", true, -1));
        run(sim, 1_500);
        assertEquals(1, sim.view("c").orElseThrow().number(), "c must not continue; d is " + sim.view("d"));
        sim.inject(new Fault.Crash("c", true, 50));
        sim.result().orThrow("");
    }

    @Test
    void report_that_a_member_never_helped_to_exclude_this_member_counts_only_if_its_crash_is_already_known() {
        View view = QuorumTest.view(View.Policy.MAJORITY, 3);
        MemberId b = view.members().get(1).id();
        MemberStatus status = new MemberStatus();
        status.diedInContact(b);
        assertFalse(status.dead(view).all().get(1), "nobody has said that it is dead");
        status.crashed(b);
        assertTrue(status.dead(view).all().get(1));
        assertFalse(status.dead(view).inContact().get(1));
        status.diedInContact(b);
        assertTrue(status.dead(view).inContact().get(1));
    }

    /**
     * A regression test for a bug that the protocol simulator found (seed 1838543083728185): b's own message was lost
     * on a cut link, so b's death wrongly reduced the quorum of the member that b had excluded.
     */
    @Test
    void member_excluded_from_a_later_view_does_not_continue_alone_when_the_others_have_died() {
        ProtocolSim sim = started(silent(1, 3));
        run(sim, 60);
        cut(sim, "a", "b", 700);
        // Otherwise c would tell a of its exclusion.
        sim.inject(new Fault.Cut("c", "a", 700));
        sim.inject(new Fault.FalseSuspicion("b", "a", 600));
        untilView(sim, "b", 2);
        untilView(sim, "c", 2);
        sim.inject(new Fault.Pause("a", 400));
        sim.inject(new Fault.Crash("b", true, -1));
        run(sim, 60);
        assertEquals(1, sim.view("c").orElseThrow().size(), "c continues alone");
        sim.inject(new Fault.Crash("c", true, -1));
        run(sim, 1_500);
        assertEquals(1, sim.view("a").orElseThrow().number(), "a must not continue");
    }

    private static void cut(ProtocolSim sim, String one, String other, long millis) {
        sim.inject(new Fault.Cut(one, other, millis));
        sim.inject(new Fault.Cut(other, one, millis));
    }

    private static Schedule silent(long seed, int members) {
        return Schedule.quiet(seed, members).load(new Schedule.Load(0, 0, 100, 1));
    }

    private static ProtocolSim started(Schedule schedule) {
        ProtocolSim sim = new ProtocolSim(new RingFactory(), schedule, Trace.last(200));
        sim.start();
        return sim;
    }

    private static void run(ProtocolSim sim, long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }

    private static void untilView(ProtocolSim sim, String at, long number) {
        for (int i = 0; i < 1_000 && sim.view(at).map(View::number).orElse(0L) < number; i++) {
            run(sim, 1);
        }
        assertEquals(number, sim.view(at).map(View::number).orElse(0L), at + " is in " + sim.view(at));
    }

    private static void apart(ProtocolSim sim, String one, String other) {
        cut(sim, one, other, LONG);
    }
}
