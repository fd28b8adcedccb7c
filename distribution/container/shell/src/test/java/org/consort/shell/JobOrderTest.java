package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.junit.jupiter.api.Test;

class JobOrderTest {

    @Test
    void the_words_of_a_command_are_taken_as_they_are_behind_two_dashes() {
        JobSpec spec = spec("--id", "x", "--", "ls", "--all", "-h");

        assertEquals(List.of("ls", "--all", "-h"), spec.command());
        assertEquals("x", spec.id());
        assertEquals(spec(new Object[] {"true"}).limits(), JobLimits.NONE);
    }

    @Test
    void options_say_how_it_is_run_and_some_may_be_said_again() {
        JobSpec spec = spec(
                "--shell",
                "echo $A",
                "--env",
                "A=1=2",
                "--env",
                "B=",
                "--in",
                "/tmp",
                "--time",
                "90",
                "--memory",
                "64",
                "--keep",
                "1",
                "--member",
                "b",
                "--having",
                "role=worker",
                "--after",
                "x",
                "--after",
                "y",
                "--attempts",
                "3");

        assertEquals(List.of("/bin/sh", "-c", "echo $A"), spec.command());
        assertEquals(Map.of("A", "1=2", "B", ""), spec.environment());
        assertEquals(Optional.of("/tmp"), spec.directory());
        assertEquals(
                JobLimits.NONE.time(Duration.ofSeconds(90)).memory(64 << 20).output(1 << 10), spec.limits());
        assertEquals(new JobTarget(Optional.of("b"), Map.of("role", "worker")), spec.target());
        assertEquals(List.of("x", "y"), spec.after());
        assertEquals(3, spec.attempts());
    }

    @Test
    void what_makes_no_sense_is_told() {
        assertTrue(failure().contains("no command"));
        assertTrue(failure("--shell", "echo", "a").contains("quotes"));
        assertTrue(failure("--env", "A", "x").contains("NAME=VALUE, not 'A'"));
    }

    private static JobSpec spec(Object... words) {
        Arguments arguments = new Arguments(JobCommands.USAGE, words);
        return new JobOrder(arguments).spec(arguments.words(Integer.MAX_VALUE));
    }

    private static String failure(Object... words) {
        return assertThrows(CommandFailure.class, () -> spec(words)).text();
    }
}
