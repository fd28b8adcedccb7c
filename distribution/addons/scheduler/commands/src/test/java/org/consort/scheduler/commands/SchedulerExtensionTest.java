package org.consort.scheduler.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandRunner;
import org.consort.commands.Endpoint;
import org.consort.commands.Json;
import org.consort.commands.JsonFields;
import org.consort.junit.ConsortExtension;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the command lines of the job commands are translated into HTTP requests. In the tables, an underscore
 * represents a space.
 */
class SchedulerExtensionTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(1);

    private static String request(String line) {
        List<String> sent = new ArrayList<>();
        Endpoint node = (request, out) -> {
            sent.add(
                    0, request.target() + " " + new String(request.body().orElse(new byte[0]), StandardCharsets.UTF_8));
            out.write("{\"groups\":[{\"name\":\"g\"}]}".getBytes(StandardCharsets.UTF_8));
            return Endpoint.OK;
        };
        new CommandRunner(
                        CommandCatalogue.onClassPath(),
                        Stream.of(line.split(" "))
                                .map(word -> word.replace('_', ' '))
                                .toList(),
                        "")
                .run(node, Path.of(""), new PrintStream(OutputStream.nullOutputStream()));
        return sent.get(0).replace("/v1/groups/", "").strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        job history | g/jobs?finished=true
        job submit --id x ls -l -- --all -h | g/jobs {"command":["ls","-l","--all","-h"],"id":"x"}
            """)
    void command_line_is_translated_into_an_http_request(String line, String expected) {
        assertEquals(expected, request(line));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        job submit | COMMAND is missing
        job submit x --time | --time requires a value
        job submit x --time 600 | such as 500ms, 30s, 10m
        job submit x --memory 512 | such as 100B, 64KiB, 512MiB
        job submit x --memory 99999999TiB | too large
        job submit x --cpu 1.5s | whole number of seconds
        job submit x --env A | expected KEY=VALUE, not 'A'
            """)
    void invalid_arguments_are_rejected_with_an_explanation(String line, String expected) {
        CommandException failure = assertThrows(CommandException.class, () -> request(line));

        assertTrue(failure.toString().contains(expected), failure::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "submit df -h, false",
        "submit --json df -h /, false",
        "submit -h, true",
        "submit --id x -h, true",
        "submit df --help, true",
        "cancel x -h, true"
    })
    void dash_h_after_the_jobs_program_is_passed_to_the_program_instead_of_showing_help(String words, boolean isHelp) {
        assertEquals(
                isHelp, CommandRunner.wantsHelp(CommandCatalogue.onClassPath(), "job", List.of(words.split(" ")), ""));
    }

    private JobSpec submitted(String command) {
        byte[] body = request(command).split(" ", 2)[1].getBytes(StandardCharsets.UTF_8);
        return JobOrder.spec(new JsonFields("", Json.readObject(body), List.of(JobOrder.FIELDS)));
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true --checkpoint r, 5", "true --checkpoint r --attempts 1, 1"})
    void only_a_job_with_checkpoints_has_several_attempts_by_default(String words, int attempts) {
        assertEquals(attempts, submitted("job submit " + words).attempts());
    }

    @Test
    void job_options_are_converted_to_the_units_of_the_job_spec() {
        JobSpec spec = submitted(
                "job submit echo_$A --env A=1=2 --env B= --time 10m --cpu 1h --memory 64MiB --keep 1KiB"
                        + " --member b --having role=worker --after x --after y --attempts 3 --ranks 4 --checkpoint r.*");

        JobLimits limits =
                new JobLimits(Optional.of(Duration.ofMinutes(10)), Optional.of(Duration.ofHours(1)), 64 << 20, 1 << 10);
        JobTarget target = new JobTarget(Optional.of("b"), Map.of("role", "worker"));
        assertEquals(
                new JobSpec(
                        spec.id(),
                        List.of("/bin/sh", "-c", "echo $A"),
                        Optional.empty(),
                        Map.of("A", "1=2", "B", ""),
                        limits,
                        target,
                        List.of("x", "y"),
                        3,
                        4,
                        Optional.of(new CheckpointPolicy("r.*", 2))),
                spec);
        assertTrue(request("job submit true --in /tmp").contains("\"directory\":\"/tmp\""));
    }

    @Test
    void gauge_reports_only_the_checkpoint_ages_of_the_given_group() {
        SchedulerExtension extension = new SchedulerExtension();
        Group group = CONSORT.group("a");
        extension.addCheckpointAges(() -> Map.of("melt", 42.0), Map.of("consort.group", group.name()));
        extension.addCheckpointAges(() -> Map.of("other", 1.0), Map.of("consort.group", "another"));

        assertEquals(Map.of("melt", 42.0), extension.gauges().get(0).values().apply(group));
    }
}
