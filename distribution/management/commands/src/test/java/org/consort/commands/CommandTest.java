package org.consort.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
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
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How words become a request, and a response becomes output. In the tables, an underscore stands for a space. */
class CommandTest {

    private static String request(String line) {
        List<String> sent = new ArrayList<>();
        Endpoint node = (request, out) -> {
            sent.add(
                    0, request.target() + " " + new String(request.body().orElse(new byte[0]), StandardCharsets.UTF_8));
            out.write("{\"groups\":[{\"name\":\"g\"}]}".getBytes(StandardCharsets.UTF_8));
            return Endpoint.OK;
        };
        new CommandRunner(
                        Stream.of(line.split(" "))
                                .map(word -> word.replace('_', ' '))
                                .toList(),
                        "")
                .run(node, Path.of(""), new PrintStream(OutputStream.nullOutputStream()));
        return sent.get(0).replace("/v1/groups/", "").strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        submit hello | g/messages hello
        submit main "-x" | main/messages "-x"
        db | g/tables
        db scan t a&b=c/_d --local | g/tables/t/rows?prefix=a%26b%3Dc%2F%20d&read=local
        job history | g/jobs?finished=true
        feature show my-shop.v2 | g/features/my-shop.v2
        stack set ring a=1 | g/stack {"protocol":"ring","settings":{"a":"1"}}
        stack set main ring --force --yes | main/stack/force {"protocol":"ring","settings":{},"confirmed":true}
        lock take t --lease=0.5s | g/locks {"scopes":[{"table":"t"}],"leaseMillis":500}
        memory write r 0x10 -1 --type byte | g/memory/r/put {"offset":16,"type":"byte","value":-1}
        agree open x custom --function f --epsilon 0.5 | g/agreements/x {"kind":"custom","epsilon":0.5,"function":"f"}
        agree propose x 0.5 | g/agreements/x/propose {"value":0.5}
        agree propose x a=3 | g/agreements/x/propose {"value":{"a":3}}
        job submit --id x ls -l -- --all -h | g/jobs {"command":["ls","-l","--all","-h"],"id":"x"}
        """)
    void words_become_a_request(String line, String expected) {
        assertEquals(expected, request(line));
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
    void an_h_after_the_program_of_a_job_is_its_argument(String words, boolean isHelp) {
        assertEquals(isHelp, CommandRunner.wantsHelp("job", List.of(words.split(" ")), ""));
    }

    @Test
    void the_options_of_a_job_reach_the_scheduler_in_its_units() {
        String sent = request("job submit echo_$A --env A=1=2 --env B= --time 10m --cpu 1h --memory 64MiB --keep 1KiB"
                + " --member b --having role=worker --after x --after y --attempts 3 --ranks 4 --checkpoint r.*");
        JobSpec spec = JobOrder.spec(new JsonFields(
                "", Json.readObject(sent.split(" ", 2)[1].getBytes(StandardCharsets.UTF_8)), List.of(JobOrder.FIELDS)));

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        submit | TEXT is missing
        submit main hello world | put quotes around
        submit hello world --group main | is given twice
            stack set a=1 | PROTOCOL is missing
        stack set main ring extra | expected KEY=VALUE, not 'extra'
        stack set quorum --watch | only with read-only commands
        feature show target/shop.json | is not the name of a feature
        feature remove com.example:shop:1 | is not the name of a feature
        memory read --lenght | unknown option '--lenght'; closest match: --length
        agree propose x much | must be a number, not 'much'
        db tables --wait 5 | such as 500ms, 30s, 10m
        job submit | COMMAND is missing
        job submit x --time | --time requires a value
        job submit x --time 600 | such as 500ms, 30s, 10m
        job submit x --memory 512 | such as 100B, 64KiB, 512MiB
        job submit x --memory 99999999TiB | too large
        job submit x --cpu 1.5s | whole number of seconds
        job submit x --env A | expected KEY=VALUE, not 'A'
        """)
    void invalid_words_are_explained(String line, String expected) {
        CommandException failure = assertThrows(CommandException.class, () -> request(line));
        assertTrue(failure.toString().contains(expected), failure::toString);
    }

    @Test
    void what_a_job_wrote_keeps_its_lines() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("= text|base64")
                .print(
                        Json.parse("{\"totalBytes\":9,\"text\":\"one\\n\\ttwo\\u001b[2J\\n\"}"),
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("one", "\ttwo.[2J"),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }

    @Test
    void control_characters_are_not_printed() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("rows: key value=text|base64")
                .print(
                        Json.parse(
                                "{\"rows\":[{\"key\":\"k\",\"text\":\"\\u001b[2J\\nx\"},{\"key\":\"l\",\"base64\":\"AA==\"}]}"),
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("KEY  VALUE", "k    .[2J.x", "l    AA=="),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }
}
