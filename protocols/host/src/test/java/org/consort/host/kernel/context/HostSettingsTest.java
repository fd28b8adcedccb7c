package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.consort.GroupSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "found, never, bootstrap",
        "found.delay.ms, 0, bootstrap.delay.ms",
        "found.quorum, 2, bootstrap.quorum",
        "inbox.limit.bytes, 1048576, submission.limit.bytes"
    })
    void a_renamed_setting_is_refused_with_its_new_name(String oldName, String value, String newName) {
        GroupSettings settings = GroupSettings.named("orders").with(oldName, value);
        String message = assertThrows(IllegalArgumentException.class, () -> HostSettings.of(settings, List.of()))
                .getMessage();
        assertTrue(message.contains("'" + oldName + "' was renamed. Use '" + newName + "'"), message);
    }
}
