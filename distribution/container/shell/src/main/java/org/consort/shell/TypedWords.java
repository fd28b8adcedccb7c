package org.consort.shell;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Process;
import org.consort.PlainText;
import org.consort.commands.CommandException;

/**
 * Checks that a command has received the words that the user typed. Gogo silently drops undefined variables,
 * backslashes and the quotes within JSON, and expands braces and file patterns. A command would store the result.
 */
final class TypedWords {

    static final String ADVICE = "Put single quotes around text with $, \\, quotes or other special characters";

    /** Text in quotes, or an escaped apostrophe. Gogo does not accept a single apostrophe within double quotes. */
    private static final String QUOTED = "'([^']*+)'|\"([^\"]*+)\"|\\\\(')";

    private static final Pattern QUOTED_PART = Pattern.compile(QUOTED);
    private static final Pattern WORD = Pattern.compile("(?:" + QUOTED + "|[^\\s'\"\\\\]++|\\\\)++");

    /** A word whose quotes are not part of its text, in contrast to those of JSON. */
    private static final Pattern QUOTED_WORD =
            Pattern.compile("(?:[^'\"]*=)?(?:" + QUOTED + ")++|(?:[^'\"\\\\]++|\\\\')++");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

    /** An operator of the shell inside a word, as in a URL. */
    private static final Pattern OPERATOR_IN_WORD = Pattern.compile("[^\\s&;<>|]([&;<>|]+)[^\\s&;<>|]");

    private TypedWords() {}

    /**
     * Checks a line that begins with one of Consort's commands, before the shell runs it. The shell would split a word
     * at an operator, or empty the file that follows it, before the command sees any word.
     *
     * @throws CommandException if a word has an operator that is not in quotes
     */
    static void checkOperators(String line) {
        Matcher operator = OPERATOR_IN_WORD.matcher(QUOTED_PART.matcher(line).replaceAll("q"));
        if (operator.find()) {
            throw changed("the shell takes " + operator.group(1) + " as an operator, also within a word");
        }
    }

    /**
     * Returns the arguments of the running command as text. Each must be a typed word without its enclosing quotes, or
     * the value of a defined variable.
     *
     * @throws CommandException if the shell has changed a word in any other way
     */
    static List<String> of(CommandSession session, List<Object> arguments) {
        Process process = Process.Utils.current();
        if (process == null) {
            // Another bundle has called the command directly.
            return arguments.stream().map(String::valueOf).toList();
        }
        if (isRedirected(process)) {
            throw changed("the shell takes < or > as a redirection, which this command does not support");
        }
        Set<String> typed = typed(process.job().command(), session);
        List<String> words = new ArrayList<>();
        for (Object argument : arguments) {
            if (argument == null) {
                throw changed("a word with $ is not a defined variable");
            } else if (!typed.contains(argument.toString())) {
                throw changed("the shell has changed a word to '" + PlainText.line(argument.toString()) + "'");
            }
            words.add(argument.toString());
        }
        return words;
    }

    /** A redirection is not part of the job's text. Gogo's isTty is false for each stream that it has replaced. */
    private static boolean isRedirected(Process process) {
        boolean isAlone =
                process.job().parent() == null && process.job().processes().size() == 1;
        return isAlone && !(process.isTty(0) && process.isTty(1) && process.isTty(2));
    }

    private static Set<String> typed(CharSequence line, CommandSession session) {
        Set<String> typed = new HashSet<>();
        WORD.matcher(line).results().map(MatchResult::group).forEach(each -> {
            String word = QUOTED_WORD.matcher(each).matches()
                    ? QUOTED_PART.matcher(each).replaceAll("$1$2$3")
                    : each;
            typed.add(word);
            Matcher variable = VARIABLE.matcher(word);
            Object value = variable.matches() ? session.get(variable.group(1)) : null;
            if (value != null) {
                typed.add(value.toString());
            }
        });
        return typed;
    }

    private static CommandException changed(String what) {
        return new CommandException(CommandException.ERROR, what + ". The command was not run. " + ADVICE);
    }
}
