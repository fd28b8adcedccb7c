package org.consort.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
                        CommandCatalogue.CORE,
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
        stack set ring a=1 | g/stack {"protocol":"ring","settings":{"a":"1"}}
        stack set main ring --force --yes | main/stack/force {"protocol":"ring","settings":{},"confirmed":true}
        lock take t --lease=0.5s | g/locks {"scopes":[{"table":"t"}],"leaseMillis":500}
        memory write r 0x10 -1 --type byte | g/memory/r/put {"offset":16,"type":"byte","value":-1}
        agree open x custom --function f --epsilon 0.5 | g/agreements/x {"kind":"custom","epsilon":0.5,"function":"f"}
        agree propose x 0.5 | g/agreements/x/propose {"value":0.5}
        agree propose x a=3 | g/agreements/x/propose {"value":{"a":3}}
        """)
    void command_line_is_translated_to_request_path_and_body(String line, String expected) {
        assertEquals(expected, request(line));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        submit | TEXT is missing
        submit main hello world | put quotes around
        submit hello world --group main | is given twice
            stack set a=1 | PROTOCOL is missing
        stack set main ring extra | expected KEY=VALUE, not 'extra'
        stack set quorum --watch | only with read-only commands
        memory read --lenght | unknown option '--lenght'; closest match: --length
        agree propose x much | must be a number, not 'much'
        db tables --wait 5 | such as 500ms, 30s, 10m
        """)
    void invalid_command_lines_fail_with_an_explanation(String line, String expected) {
        CommandException failure = assertThrows(CommandException.class, () -> request(line));
        assertTrue(failure.toString().contains(expected), failure::toString);
    }

    @Test
    void printed_text_field_keeps_line_breaks_and_tabs() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("= text|base64")
                .print(
                        Json.parse("{\"totalBytes\":9,\"text\":\"one\\n\\ttwo\\u001b[2J\\n\"}"),
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("one", "\ttwo\\u001b[2J"),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }

    @Test
    void control_characters_are_not_printed() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new ResponseTable("rows: key value=text|base64")
                .print(
                        Json.parse(
                                "{\"rows\":[{\"key\":\"k\",\"text\":\"\\u001b[2J\\n\\u202ex\"},{\"key\":\"l\",\"base64\":\"AA==\"}]}"),
                        new PrintStream(out, true, StandardCharsets.UTF_8));

        assertEquals(
                List.of("KEY  VALUE", "k    \\u001b[2J\\n\\u202ex", "l    AA=="),
                out.toString(StandardCharsets.UTF_8).lines().toList());
    }
}
