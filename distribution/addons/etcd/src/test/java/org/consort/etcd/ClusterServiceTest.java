package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.VoterId;
import org.junit.jupiter.api.Test;

class ClusterServiceTest {

    @Test
    void member_with_the_name_of_a_voter_but_a_new_disk_is_a_learner() {
        Member member = new Member(0, new MemberId("c", 9), Map.of(), Map.of(VoterId.DISK_PROPERTY, "2"));

        assertTrue(ClusterService.isLearner(member, List.of(new VoterId("c", 1))));
        assertFalse(ClusterService.isLearner(member, List.of(new VoterId("c", 2))));
        assertFalse(ClusterService.isLearner(member, List.of()));
    }
}
