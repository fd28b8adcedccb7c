package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which stack a group gets that is restored from a backup. */
class RestoredStackTest {

    @ParameterizedTest
    @CsvSource({
        "durable, ring,    quorum{storage=durable}",
        "quorum,  ring,    quorum",
        "durable, quorum,  quorum",
        "ring,    durable, quorum{storage=durable}"
    })
    void group_gets_the_stack_of_the_backup_unless_another_is_configured(
            String ofBackup, String configured, String expected) {
        try (ScriptedCluster cluster = new ScriptedCluster("ring")) {
            cluster.keepsFiles = true;
            cluster.seeds("a");
            GroupSettings defaults = cluster.settings;
            cluster.settings = with(defaults, ofBackup);
            cluster.startAll("a");
            cluster.submit("a", "old");
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            CompletableFuture<?> taken = cluster.group("a").admin().backup(backup);
            cluster.await("the backup", taken::isDone);
            cluster.kill("a");
            cluster.machine("a").moveLogAway();
            cluster.machine("a").restore(backup.toByteArray());

            cluster.settings = with(defaults, configured);
            cluster.startAll("a");

            ProtocolStack stack = cluster.group("a").stack();
            assertEquals(expected, new ProtocolStack(stack.protocol(), stack.settings()).toString());
            assertEquals(List.of("old"), cluster.history("a").entries);
        }
    }

    private static GroupSettings with(GroupSettings settings, String stack) {
        return stack.equals("durable")
                ? settings.protocol("quorum").with("quorum.storage", "durable")
                : settings.protocol(stack);
    }
}
