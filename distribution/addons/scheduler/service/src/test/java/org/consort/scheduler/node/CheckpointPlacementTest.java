package org.consort.scheduler.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.junit.jupiter.api.Test;

/** Tests which checkpoints are kept, and at which members. */
class CheckpointPlacementTest {

    private static final Member A = member("a", "10.0.0.1:7800");
    private static final Member B = member("b", "10.0.0.1:7801");
    private static final Member C = member("c", "10.0.0.2:7800");
    private static final List<Member> ALL = List.of(A, B, C);

    @Test
    void member_on_another_machine_is_preferred_for_storing_a_checkpoint_copy() {
        assertEquals(C, CheckpointReplicator.preferOtherHost(List.of(B, C), List.of(A)));
        assertEquals(B, CheckpointReplicator.preferOtherHost(List.of(B), List.of(A)));
    }

    @Test
    void checkpoint_that_no_current_member_stores_is_dropped_before_an_older_checkpoint() {
        CheckpointRow row = CheckpointRow.EMPTY.with(checkpoint(1, "a"), ALL).with(checkpoint(2, "gone"), ALL);

        assertEquals(
                List.of(checkpoint(3, "b"), checkpoint(1, "a")),
                row.with(checkpoint(3, "b"), ALL).committed());
    }

    @Test
    void committing_a_duplicate_or_abandoned_checkpoint_does_not_change_the_jobs_checkpoint_list() {
        CheckpointRow row = CheckpointRow.EMPTY.with(checkpoint(1, "a"), ALL);
        CheckpointRow later = row.noted(1, 3, "");

        assertEquals(row, row.with(checkpoint(1, "a"), ALL));
        assertEquals(later, later.with(checkpoint(2, "a"), ALL));
    }

    private static Manifest checkpoint(int sequence, String holder) {
        return new Manifest(
                new ArchiveId("job", 1, sequence, ""),
                Job.Archive.Kind.CHECKPOINT,
                "restart",
                1,
                1,
                Instant.EPOCH,
                List.of(holder));
    }

    private static Member member(String name, String address) {
        return new Member(0, new MemberId(name, 1), Map.of("tcp", address), Map.of());
    }
}
