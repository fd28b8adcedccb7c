package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Adds changes to a schedule that take the group from one security level to another, and from one secret to the next.
 */
final class SecurityChangeSchedules {

    /**
     * Without {@code none}: a member that is cut off while its group goes from there to a protected level is denied
     * afterwards, until it is started again.
     */
    private static final List<String> LEVELS = List.of("encrypted:one", "encrypted:two", "authenticated:one");

    private SecurityChangeSchedules() {}

    /** Settings of nodes that have two secrets and found their group with the first. */
    static Map<String, String> settings() {
        try {
            // Readable by its owner only, as a file of secrets has to be.
            Path secrets = Files.createTempFile("consort-secrets", ".txt");
            secrets.toFile().deleteOnExit();
            Files.writeString(secrets, "one = " + "1".repeat(40) + "\ntwo = " + "2".repeat(40) + "\n");
            return Map.of("security", LEVELS.get(0), "security.secrets", secrets.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Most changes of the stack in a schedule change the level or the secret, too. */
    static Schedule in(Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 5);
        List<Schedule.Timed> faults = schedule.faults().stream()
                .map(timed -> timed.fault() instanceof Fault.ChangeStack change && random.chance(0.8)
                        ? Schedule.at(
                                timed.atMillis(),
                                new Fault.ChangeStack(
                                        change.who(), change.stack().secured(LEVELS.get(random.below(LEVELS.size())))))
                        : timed)
                .toList();
        return schedule.faults(faults.toArray(new Schedule.Timed[0]));
    }
}
