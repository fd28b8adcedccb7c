package org.consort.simulation;

import org.consort.simulation.OperatorRun.Task;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Tests that the group keeps its state, heals, and reports its status truthfully, whatever an operator does. The seeds
 * alternate between ring, quorum and durable quorum.
 */
class OperatorTest {

    @FixedSeeds(300)
    void group_keeps_its_state_and_heals_after_random_tasks_and_faults(Seeds.Chunk seeds) {
        seeds.forEach(OperatorRun::run);
    }

    @FixedSeeds(100)
    void group_keeps_serving_when_a_retired_node_boots_again(Seeds.Chunk seeds) {
        seeds.forEach(seed -> OperatorRun.run(seed, Task.BOOT_FORGOTTEN));
    }

    @FixedSeeds(60)
    void group_heals_after_two_versions_of_each_module_are_started_and_stopped_in_any_order(Seeds.Chunk seeds) {
        seeds.forEach(seed -> OperatorRun.run(seed, Task.SHUFFLE_MODULES, Task.SHUFFLE_MODULES));
    }

    @Test
    void member_that_stops_before_its_first_snapshot_is_on_disk_keeps_the_state() {
        OperatorRun.run(424, Task.SHUFFLE_MODULES, Task.SHUFFLE_MODULES);
    }

    @Test
    void member_that_resumes_after_its_transport_bundle_is_replaced_blames_no_other_member() {
        OperatorRun.run(3699, Task.SHUFFLE_MODULES, Task.SHUFFLE_MODULES);
    }

    @Test
    void the_status_names_a_paused_member_as_soon_as_an_earlier_stall_ends() {
        OperatorRun.run(3672, Task.SHUFFLE_MODULES, Task.SHUFFLE_MODULES);
    }

    @Test
    void group_heals_after_a_process_stalls_for_longer_than_its_transport_may_be_missing() {
        OperatorRun.run(9855);
    }

    @Test
    void group_keeps_its_state_and_heals_after_random_operator_tasks_and_faults_with_fresh_seeds() {
        Seeds.fresh("OperatorTest", 15).forEach(OperatorRun::run);
    }

    @FixedSeeds(100)
    void a_refresh_of_the_host_keeps_the_state(Seeds.Chunk seeds) {
        seeds.forEach(seed -> OperatorRun.run(seed, Task.REFRESH, Task.EDIT));
    }
}
