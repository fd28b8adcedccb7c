package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WatchOptionTest {

    @Test
    void watch_option_is_recognized_only_at_the_end_of_a_line_with_a_single_command() {
        assertTrue(WatchOption.isWanted("group members 'a b' --watch "));
        for (String once : new String[] {
            "group members",
            "submit 'x --watch'",
            "submit -- --watch",
            "submit x; group list --watch",
            "--watched",
            "submit x # --watch",
            "submit x // --watch"
        }) {
            assertFalse(WatchOption.isWanted(once), once);
        }
    }

    @Test
    void command_that_fails_on_its_first_run_is_not_repeated() throws IOException {
        AtomicInteger asked = new AtomicInteger();

        int code = WatchOption.until(Optional.empty(), () -> {
            asked.incrementAndGet();
            return 2;
        });

        assertEquals(2, code);
        assertEquals(1, asked.get());
    }
}
