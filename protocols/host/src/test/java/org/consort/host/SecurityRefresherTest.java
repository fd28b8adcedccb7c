package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.consort.Group.Condition;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.security.SecuritySettings;
import org.consort.spi.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecurityRefresherTest {

    @Test
    void secrets_that_are_not_read_are_a_condition_until_the_next_refresh(@TempDir Path folder) throws Exception {
        Path secrets =
                Files.writeString(Files.createTempFile(folder, "secrets", ""), "k1 = " + "0123456789abcdef".repeat(2));
        Settings settings =
                new Settings("group", Map.of("security", "encrypted", "security.secrets", secrets.toString()));
        GroupSecurity security = GroupSecurity.read("test", SecuritySettings.of(settings), () -> {});
        try (JvmEnvironment environment = new JvmEnvironment("a", folder, false)) {
            SecurityRefresher refresher = new SecurityRefresher("test", security, environment);
            for (int second = 0; second < 5; second++) {
                assertTrue(refresher.condition().isEmpty());
                refresher.check();
            }
            assertEquals(
                    Condition.Kind.SECURITY_NOT_APPLIED,
                    refresher.condition().orElseThrow().kind());

            refresher.start();

            Awaitility.await().until(() -> refresher.condition().isEmpty());
            refresher.close();
        }
    }
}
