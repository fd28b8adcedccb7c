package org.consort.quorum;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.junit.jupiter.api.Test;

class QuorumTest {

    private static final int MOST = 5;

    /**
     * A scenario for one voter, at an earlier and at a later decision. For each decision, it states whether the voter
     * agrees, or what the other voters know about its death.
     */
    private enum Fate {
        SILENT("", ""),
        EARLY("agrees", ""),
        LATE("", "agrees"),
        BOTH("agrees", "agrees"),
        DIES("", "dead"),
        EARLY_DIES("agrees", "dead"),
        DEAD("dead", "dead"),
        GIVES_UP("", "dead, never entered"),
        DEAD_GAVE_UP("dead", "dead, never entered"),
        GAVE_UP("dead, never entered", "dead, never entered");

        private final List<String> known;

        Fate(String early, String late) {
            known = List.of(early, late);
        }
    }

    /**
     * An election quorum must share a voter with every quorum that has committed an entry, and with every other
     * election quorum. This must hold even if fewer deaths were known when the earlier quorum was formed.
     */
    @Test
    void any_two_quorums_of_one_configuration_share_a_voter_if_all_crash_reports_are_true() {
        int fates = Fate.values().length;
        int both = 0;
        for (int size = 1; size <= MOST; size++) {
            for (int story = 0; story < Math.pow(fates, size); story++) {
                List<Fate> voters = new ArrayList<>();
                for (int rest = story; voters.size() < size; rest /= fates) {
                    voters.add(Fate.values()[rest % fates]);
                }
                if (decide(voters, 0) && decide(voters, 1)) {
                    assertTrue(voters.contains(Fate.BOTH), voters.toString());
                    both++;
                }
            }
        }
        assertTrue(both > 1_000, both + " pairs of quorums");
    }

    /**
     * A view admits the newest voter. Members that do not know whether that view is committed hold an election with a
     * majority of the other voters. That majority must intersect every quorum that has committed an entry in the
     * configuration with the new voter.
     */
    @Test
    void majority_of_the_old_voters_intersects_every_quorum_of_the_configuration_with_a_new_voter() {
        int fates = Fate.values().length;
        int both = 0;
        for (int size = 2; size <= MOST; size++) {
            for (int story = 0; story < Math.pow(fates, size); story++) {
                List<Fate> voters = new ArrayList<>();
                for (int rest = story; voters.size() < size; rest /= fates) {
                    voters.add(Fate.values()[rest % fates]);
                }
                List<Fate> others = voters.subList(0, size - 1);
                if (decide(voters, 0) && decide(others, 1, false)) {
                    assertTrue(others.contains(Fate.BOTH), voters.toString());
                    both++;
                }
            }
        }
        assertTrue(both > 1_000, both + " pairs of quorums");
    }

    private static boolean decide(List<Fate> voters, int when) {
        return decide(voters, when, true);
    }

    private static boolean decide(List<Fate> voters, int when, boolean isHalfEnough) {
        MemberStatus status = new MemberStatus();
        for (int ordinal = 0; ordinal < voters.size(); ordinal++) {
            String known = voters.get(ordinal).known.get(when);
            if (known.contains("dead")) {
                status.crashed(id(ordinal));
            }
            if (known.contains("never entered")) {
                status.neverEntered(id(ordinal));
            }
        }
        return quorum(status)
                .of(
                        config(mask(voters.size()), 0),
                        ordinal -> voters.get(ordinal).known.get(when).equals("agrees"),
                        isHalfEnough);
    }

    /**
     * Ongaro 2014, §4.3: in a joint configuration, neither a majority of only the old voters nor a majority of only the
     * new voters is a quorum.
     */
    @Test
    void joint_quorum_requires_a_quorum_of_both_the_old_and_the_new_voters() {
        for (int former = 1; former <= mask(MOST); former++) {
            for (int next = 1; next <= mask(MOST); next++) {
                VoterConfiguration joint = config(next, former);
                for (int yes = 0; yes <= mask(MOST); yes++) {
                    boolean both = isQuorum(config(former, 0), yes, 0) && isQuorum(config(next, 0), yes, 0);
                    assertTrue(isQuorum(joint, yes, 0) == both);
                }
            }
        }
    }

    @Test
    void half_of_the_voters_are_a_quorum_only_if_all_of_them_agree_and_the_rest_are_proven_dead() {
        VoterConfiguration four = config(0b1111, 0);
        assertTrue(isQuorum(four, 0b0011, 0b1100));
        assertFalse(isQuorum(four, 0b0011, 0b1000));
        assertFalse(isQuorum(four, 0b0001, 0b1100));
        assertFalse(isQuorum(four, 0b0001, 0b1110));
        assertFalse(isQuorum(config(0b111, 0), 0b001, 0b110));
        assertTrue(isQuorum(config(0b11, 0), 0b01, 0b10));
    }

    @Test
    void voter_that_crashed_before_it_entered_the_view_does_not_count_towards_the_quorum_size() {
        MemberStatus status = new MemberStatus();
        List.of(2, 3, 4).forEach(ordinal -> status.crashed(id(ordinal)));
        VoterConfiguration five = config(0b11111, 0);
        assertFalse(quorum(status).of(five, ordinal -> ordinal < 2));

        status.neverEntered(id(3));
        status.neverEntered(id(4));

        assertTrue(quorum(status).of(five, ordinal -> ordinal < 2));
        assertFalse(quorum(status).of(five, ordinal -> ordinal < 1));
    }

    @Test
    void static_policy_needs_a_majority_of_the_configured_names_even_if_some_are_dead() {
        MemberStatus status = new MemberStatus();
        status.crashed(id(1));
        View view = new View(1, 1, 1, View.Policy.STATIC, List.of("m0", "m1", "m2"), 5, List.of(member(0)));
        Quorum quorum = new Quorum(view, status, false);
        assertFalse(quorum.of(config(0b11, 0), ordinal -> ordinal == 0));
        assertTrue(quorum.of(config(0b111, 0), ordinal -> ordinal != 1));
        assertFalse(quorum.of(config(0b11111, 0), ordinal -> ordinal == 0 || ordinal > 2));
        assertTrue(quorum.of(config(0b11001, 0), ordinal -> true), "all of a group that grows");
        assertFalse(quorum.allows(config(0b1, 0).voters(), config(0b11, 0)));
        assertTrue(quorum.allows(config(0b101, 0).voters(), config(0b111, 0)));
    }

    private static boolean isQuorum(VoterConfiguration config, int yes, int dead) {
        MemberStatus status = new MemberStatus();
        for (int ordinal = 0; ordinal < MOST; ordinal++) {
            if ((dead >> ordinal & 1) == 1) {
                status.crashed(id(ordinal));
            }
        }
        return quorum(status).of(config, ordinal -> (yes >> ordinal & 1) == 1);
    }

    private static Quorum quorum(MemberStatus status) {
        View view = new View(1, 1, 1, View.Policy.MAJORITY, List.of(), MOST, List.of(member(0)));
        return new Quorum(view, status, false);
    }

    private static VoterConfiguration config(int next, int former) {
        return new VoterConfiguration(voters(next), voters(former));
    }

    private static List<Voter> voters(int mask) {
        List<Voter> voters = new ArrayList<>();
        for (int ordinal = 0; ordinal < MOST; ordinal++) {
            if ((mask >> ordinal & 1) == 1) {
                voters.add(new Voter(ordinal, id(ordinal)));
            }
        }
        return voters;
    }

    private static int mask(int size) {
        return (1 << size) - 1;
    }

    private static MemberId id(int ordinal) {
        return new MemberId("m" + ordinal, 1);
    }

    private static Member member(int ordinal) {
        return new Member(ordinal, id(ordinal), Map.of(), Map.of());
    }
}
