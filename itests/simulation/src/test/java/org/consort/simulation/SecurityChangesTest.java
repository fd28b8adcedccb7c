package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.consort.simulation.SecurityRules.Flaw;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator changes security levels and secrets at running, stopped and absent nodes. */
class SecurityChangesTest {

    @FixedSeeds(40)
    void no_link_is_weaker_than_the_configuration_at_either_end(Seeds.Chunk seeds) {
        seeds.forEach(seed -> OperatorRun.runWithSecurity(seed, Flaw.NONE));
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"DISK_WINS", "FALLS_BACK"})
    void checker_detects_a_planted_security_downgrade(Flaw flaw) {
        assertTrue(LongStream.range(0, 200).anyMatch(seed -> isCaught(seed, flaw)));
    }

    /**
     * Returns true if the run violates the rule Secure. Other violations do not count, because a node with the bug may
     * also just stay out of the group.
     */
    private static boolean isCaught(long seed, Flaw flaw) {
        try {
            OperatorRun.runWithSecurity(seed, flaw);
            return false;
        } catch (AssertionError e) {
            return e.toString().contains("Secure: ");
        }
    }
}
