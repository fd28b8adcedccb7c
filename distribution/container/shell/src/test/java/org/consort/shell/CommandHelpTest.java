package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CommandHelpTest {

    private static final Collection<String> BEGINNINGS = CommandHelp.beginnings(List.of("felix:lb", "consort:group"));

    @Test
    void each_example_is_taken_by_its_command() {
        for (String example : CommandHelp.EXAMPLES) {
            String page = CommandHelp.of(example.replaceFirst(" .*", "")).orElseThrow();
            Object[] words = Pattern.compile("'[^']*'|\\S+")
                    .matcher(example)
                    .results()
                    .skip(1)
                    .map(word -> word.group().replace("'", ""))
                    .toArray();

            new Arguments(page.lines().findFirst().orElseThrow(), words);
            assertTrue(page.contains(example), page);
            assertTrue(BEGINNINGS.stream().anyMatch(example::startsWith), example);
        }
    }

    @Test
    void a_line_can_begin_with_each_verb_and_with_commands_of_others() {
        assertTrue(BEGINNINGS.containsAll(List.of(
                "group list", "stack set", "equilibrium open", "job wait", "submit", "group --last", "felix:lb")));
        assertFalse(BEGINNINGS.contains("equilibrium midpoint"));
        assertFalse(BEGINNINGS.contains("consort:group"));
    }

    @Test
    void only_looking_is_repeated() {
        Object[] list = {"list", "--watch"};
        Object[] set = {"set", "quorum", "--watch"};

        assertEquals(1, new Arguments(StackCommand.USAGE, list).words(1).size());
        assertTrue(assertThrows(CommandFailure.class, () -> new Arguments(StackCommand.USAGE, set))
                .text()
                .contains("not with 'set'"));
    }
}
