package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.consort.commands.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedWordsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$5",
                "US$5",
                "\"costs $5\"",
                "${price}",
                "C:\\temp",
                "\"\\\\server\"",
                "{\"a\":1}",
                "{a,b}",
                "[1 2]",
                "*.txt",
                "a>b",
                "it's Ann's"
            })
    void word_that_the_shell_would_change_is_refused(String text) throws Exception {
        Files.createFile(directory.resolve("notes.txt"));

        CommandException refusal = assertThrows(CommandException.class, () -> run("put " + text));

        assertTrue(refusal.getMessage().contains("single quotes"), refusal.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$5", "C:\\temp", "C:\\", "{\"a\": [1, 2]}", "a>b; c | d", "*.txt", "#1", ""})
    void text_in_single_quotes_arrives_as_typed(String text) throws Exception {
        assertEquals(List.of(text), run("put '" + text + "'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://h/p?a=1&b=2", "abc;x=1", "a>notes", "a|b", "'a'&b"})
    void operator_within_a_word_is_refused_before_the_shell_runs(String text) {
        assertThrows(CommandException.class, () -> TypedWords.checkOperators("put " + text));
        TypedWords.checkOperators("put \"" + text + "\"; put x | grep x");
    }

    @Test
    void plain_words_quotes_and_defined_variables_are_accepted() throws Exception {
        assertEquals(
                List.of("007", "null", "a=b", "it's", "A=x y", "C:\\temp", "it's \"so\"", "Köln"),
                run("put 007 null a=b it\\'s A='x y' \"C:\\temp\" 'it'\\''s \"so\"' Köln"));
        assertEquals(List.of("tea", "tea"), run("drink = tea; put first; put $drink \"${drink}\" # a comment"));
        assertEquals(List.of("tea"), run("words = (put tea)"));
    }

    private Object run(String line) throws Exception {
        CommandProcessorImpl processor = new CommandProcessorImpl(null);
        OutputStream out = OutputStream.nullOutputStream();
        try (CommandSession session = processor.createSession(InputStream.nullInputStream(), out, out)) {
            session.currentDir(directory);
            session.put("put", (Function) TypedWords::of);
            return session.execute(line);
        } finally {
            processor.stop();
        }
    }
}
