package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateFileTest {

    @ParameterizedTest
    @CsvSource({
        "rw-------, false, accepted",
        "r--r-----, false, chmod 600",
        "r--r-----, true, accepted",
        "rw-r--r--, true, defaultMode",
        "rw-rw----, true, defaultMode",
        "r------w-, true, defaultMode"
    })
    void secret_file_may_be_group_readable_only_on_a_read_only_mount_or_if_owned_by_root(
            String permissions, boolean isProvided, String expected) {
        String advice = PrivateFile.howToProtect(Path.of("secret"), permissions, isProvided)
                .orElse("accepted");
        assertTrue(advice.contains(expected), advice);
    }
}
