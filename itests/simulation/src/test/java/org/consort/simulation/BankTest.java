package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a bank workload on the database while members crash, pause, join, are partitioned, and change their stack. Also
 * verifies that the checkers detect planted bugs.
 */
class BankTest {

    private static final int MAX_SEEDS = 60;
    private static final long MILLIS = 1_600;
    private static final long READ_WHILE_REPLACED = 1838565492179973L;

    @Test
    void bank_workload_violates_no_database_guarantee_with_fixed_random_seeds() {
        int[] done = new int[3];
        Seeds.fixed(60).forEach(seed -> {
            BankWorkload bank = new BankWorkload(seed, BankFlaw.NONE);
            pass(bank, seed);
            done[0] += bank.serial.size();
            done[1] += bank.locks.size();
            done[2] += bank.watches.size();
        });
        assertTrue(
                done[0] > Seeds.scaled(5_000) && done[1] > Seeds.scaled(200) && done[2] > Seeds.scaled(5_000),
                List.of(done[0], done[1], done[2]) + " looked at");
    }

    /**
     * Regression test: a state machine that had been saved for a bundle update was allowed to serve a read, although it
     * no longer received log entries.
     */
    @Test
    void state_machine_that_is_being_replaced_serves_no_stale_reads() {
        pass(new BankWorkload(READ_WHILE_REPLACED, BankFlaw.NONE), READ_WHILE_REPLACED);
    }

    @Test
    @Tag("full")
    void bank_workload_violates_no_database_guarantee_with_fresh_random_seeds() {
        Seeds.fresh("bank", 10).forEach(seed -> pass(new BankWorkload(seed, BankFlaw.NONE), seed));
    }

    @Test
    @Tag("full")
    void checker_detects_a_write_accepted_with_a_stale_fencing_token() {
        caught(BankFlaw.TAKES_STALE_TOKENS, "LockSafety");
    }

    @Test
    @Tag("full")
    void checker_detects_a_stale_linearizable_read() {
        caught(BankFlaw.READS_WHAT_IT_HAS, "StrictSerializability");
    }

    @Test
    @Tag("full")
    void checker_detects_a_write_that_ignores_its_condition() {
        caught(BankFlaw.IGNORES_CONDITIONS, "StrictSerializability");
    }

    @Test
    @Tag("full")
    void checker_detects_a_watch_that_skips_events() {
        caught(BankFlaw.FORGETS_WATCHES, "WatchCompleteness");
    }

    private static void pass(BankWorkload bank, long seed) {
        run(bank, seed).orThrow("BankTest, seed " + seed);
        assertEquals(Optional.empty(), bank.violation(), "seed " + seed);
    }

    private static void caught(BankFlaw flaw, String property) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            BankWorkload bank = new BankWorkload(seed, flaw);
            run(bank, seed);
            Optional<String> violation = bank.violation();
            if (violation.isPresent() && violation.get().startsWith(property)) {
                System.out.println(flaw + ": seed " + seed + ", " + violation.get());
                return;
            }
        }
        assertTrue(false, property + " does not catch " + flaw);
    }

    private static SimResult run(BankWorkload bank, long seed) {
        return ModelSchedules.run(
                bank, ModelSchedules.quiet(seed, MILLIS, 20_000).faults(ModelSchedules.faults(seed * 7, MILLIS, 0)));
    }
}
