package org.consort.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbySettingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        web                                              | SERVICE -- PROGRAM
        a/b -- true                                      | invalid service
        web --lease 5999ms -- true                       | Use at least 6s
        web --lease 16s -- true                          | at most 15s
        web --stop-timeout 2h -- true                    | at most 1h
        web --address 10.0.0.1/8 -- true                 | together
        web --address 10.0.0.1 --device eth0 -- true     | prefix length
        web --address ::2/64 --address ::3/64 -- true    | exactly one value
        web --fence= -- true                             | not empty
        """)
    void invalid_arguments_are_rejected_with_advice_on_how_to_fix_them(String words, String remedy) {
        Exception refusal =
                assertThrows(IllegalArgumentException.class, () -> StandbySettings.of(Fixture.line(words.split(" "))));

        assertTrue(refusal.toString().contains(remedy), refusal.toString());
    }

    @Test
    void passes_the_arguments_of_the_program_unchanged() {
        assertEquals(
                List.of("daemon", "-D", "--lease", "--", "", "\"a b\""),
                StandbySettings.of(Fixture.line("web", "--", "daemon", "-D", "--lease", "--", "", "\"a b\""))
                        .program());
    }

    @Test
    void daemon_restart_backoff_doubles_up_to_a_minute() {
        assertEquals(
                List.of(0L, 2000L, 4000L, 8000L, 16_000L, 32_000L, 60_000L, 60_000L),
                Stream.iterate(0L, Candidate::nextBackoffMillis).limit(8).toList());
    }
}
