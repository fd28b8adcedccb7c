package org.consort;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PlainTextTest {

    @Test
    void characters_that_break_a_line_control_a_terminal_or_reorder_text_are_escaped() {
        String escaped = PlainText.line("a\r\n\t\0\u001b[2J\u007f\u0085\u009b\u2028\u2029\u202e\u2066\u200b\ud800$1");

        assertEquals(
                "a\\r\\n\\t\\u0000\\u001b[2J\\u007f\\u0085\\u009b\\u2028\\u2029\\u202e\\u2066\\u200b\\ud800$1",
                escaped);
        assertEquals(escaped, PlainText.line(escaped));
    }

    @Test
    void text_in_any_script_is_not_changed() {
        String text = "Köln 東京 שלום می\u200cروم 👩\u200d💻 C:\\temp";

        assertEquals(text, PlainText.line(text));
    }

    @Test
    void text_of_several_lines_keeps_only_line_feeds_and_tabs() {
        assertEquals("a\n\tb\\r\\u001b", PlainText.lines("a\n\tb\r\u001b"));
    }

    @Test
    void messages_of_exceptions_are_one_line() {
        String message = new NotExecutedException(Outcome.Reason.BUSY, "queue a\nb").getMessage();
        assertTrue(message.endsWith("queue a\\nb"), message);

        message = assertThrows(IllegalArgumentException.class, () -> GroupSettings.named("a\nb"))
                .getMessage();
        assertTrue(message.contains("'a\\nb'"), message);
    }
}
