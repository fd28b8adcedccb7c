package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.stream.LongStream;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests replicated services while replicas are added and removed, and while members crash, pause, join, are
 * partitioned, and change their stack. Also verifies that the checker detects planted bugs.
 */
class NotesTest {

    private static final int MAX_SEEDS = 400;
    private static final long MILLIS = 2_200;

    @Test
    void replicated_services_stay_consistent_under_random_faults_with_fixed_seeds() {
        long[] done = new long[4];
        long seeds = Seeds.scaled(40);
        long first = Long.getLong("consort.notes.first", 1);
        LongStream.range(first, first + seeds).forEach(seed -> {
            NotesWorkload notes = new NotesWorkload(seed, NotesFlaw.NONE);
            pass(notes, seed);
            for (String service : NotesClient.SERVICES) {
                done[0] += notes.of(service).size();
                done[1] += notes.of(service).reads();
                done[2] += notes.of(service).lineages();
            }
            done[3] += notes.compared;
        });
        String what = done[0] + " calls, " + done[1] + " reads, " + done[2] + " lineages, " + done[3] + " compared";
        System.out.println("notes: " + what);
        assertTrue(done[0] > 200 * seeds && done[1] > 20 * seeds && done[3] > 4 * seeds, what);
        assertTrue(done[2] < 4 * seeds, "bootstrapped anew too often: " + what);
    }

    @Test
    @Tag("full")
    void replicated_services_stay_consistent_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("notes", 10).forEach(seed -> pass(new NotesWorkload(seed, NotesFlaw.NONE), seed));
    }

    @FixedSeeds(40)
    @Tag("full")
    void every_call_gets_an_answer(Seeds.Chunk seeds) {
        seeds.forEach(seed -> {
            NotesWorkload notes = new NotesWorkload(seed, NotesFlaw.NONE);
            Schedule longRun =
                    ModelSchedules.quiet(seed, 11_000, 200_000).faults(ModelSchedules.faults(seed * 7, MILLIS, 0));

            ModelSchedules.run(notes, longRun).orThrow("NotesTest, seed " + seed);

            assertEquals(Optional.empty(), notes.violation(), "seed " + seed);
            assertTrue(notes.checkedForAnswers > 0, "seed " + seed);
        });
    }

    @Test
    @Tag("full")
    void checker_detects_a_result_that_is_returned_before_it_is_in_the_log() {
        caught(NotesFlaw.TELLS_TOO_SOON);
    }

    @Test
    @Tag("full")
    void checker_detects_a_call_that_is_executed_again_after_a_takeover() {
        caught(NotesFlaw.REPEATS_AFTER_TAKEOVER);
    }

    @Test
    @Tag("full")
    void checker_detects_a_snapshot_without_the_queued_calls() {
        caught(NotesFlaw.FORGETS_QUEUED_CALLS);
    }

    @Test
    @Tag("full")
    void checker_detects_a_replica_that_skips_a_call() {
        caught(NotesFlaw.SKIPS_CALLS);
    }

    private static void pass(NotesWorkload notes, long seed) {
        run(notes, seed).orThrow("NotesTest, seed " + seed);
        assertEquals(Optional.empty(), notes.violation(), "seed " + seed);
    }

    private static void caught(NotesFlaw flaw) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            NotesWorkload notes = new NotesWorkload(seed, flaw);
            run(notes, seed);
            Optional<String> violation = notes.violation();
            if (violation.isPresent() && violation.get().startsWith("CallsExactlyOnce")) {
                System.out.println(flaw + ": seed " + seed + ", "
                        + violation
                                .get()
                                .substring(0, Math.min(100, violation.get().length())));
                return;
            }
        }
        assertTrue(false, "CallsExactlyOnce does not catch " + flaw);
    }

    private static SimResult run(NotesWorkload notes, long seed) {
        return ModelSchedules.run(
                notes, ModelSchedules.quiet(seed, MILLIS, 20_000).faults(ModelSchedules.faults(seed * 7, MILLIS, 0)));
    }
}
