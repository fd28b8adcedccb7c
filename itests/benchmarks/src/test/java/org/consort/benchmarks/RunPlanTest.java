package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RunPlanTest {

    @Test
    void plan_survives_a_round_trip_through_command_line_arguments() {
        RunPlan plan = RunPlan.of(List.of("consort", "one", "1024", "5", "window=7", "ring.resilience=2"));

        assertEquals(plan, RunPlan.of(plan.toArguments()));
    }

    @Test
    void mistyped_option_and_unsupported_workload_are_rejected() {
        assertThrows(
                IllegalArgumentException.class, () -> RunPlan.of(List.of("jgroups-tcp", "all", "1024", "widnow=7")));
        assertThrows(IllegalArgumentException.class, () -> RunPlan.of(List.of("zookeeper", "all", "1024")));
    }

    @Test
    void heap_is_pre_touched_even_with_custom_jvm_flags() {
        RunPlan plan = RunPlan.of(List.of("ring", "all", "1024", "jvm=-Xmx2g"));

        assertTrue(plan.jvmFlags().containsAll(List.of("-Xmx2g", "-XX:+AlwaysPreTouch")));
    }
}
