package org.consort.scheduler.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.scheduler.archive.Tar;

/**
 * Finds a script with Windows line endings among the words of a command. The kernel and the shell take the carriage
 * return as part of a name, and then only report that something is "not found".
 */
final class WindowsScripts {

    private static final Pattern SEPARATORS = Pattern.compile("[\\s;&|()'\"]+");
    private static final Pattern FIRST_LINE_HAS_CRLF = Pattern.compile("[^\n]*\r\n");
    private static final int HEAD_BYTES = 1 << 10;

    private WindowsScripts() {}

    /**
     * Returns a message that names such a script, or an empty string if there is none. After a command has succeeded,
     * only shell scripts count, because other interpreters accept these line endings.
     *
     * @param working the real path of the command's working directory
     * @param own the real path of the job's private directory
     */
    static String explain(List<String> command, Path working, Path own, boolean hasFailed) {
        return command.stream()
                .flatMap(word -> Stream.concat(Stream.of(word), SEPARATORS.splitAsStream(word)))
                .filter(word -> {
                    String head = head(word, working, own);
                    return (word.endsWith(".sh") || hasFailed && head.startsWith("#!"))
                            && FIRST_LINE_HAS_CRLF.matcher(head).lookingAt();
                })
                .findFirst()
                .map(word -> "the script '" + word + "' has Windows line endings (CRLF): convert it with dos2unix")
                .orElse("");
    }

    private static String head(String word, Path working, Path own) {
        try {
            Path named = working.resolve(word);
            Path file = named.startsWith(Tar.JOB_DIRECTORY) ? own.resolve(Tar.JOB_DIRECTORY.relativize(named)) : named;
            try (InputStream in = Files.isRegularFile(file) && Files.size(file) > 0
                    ? Files.newInputStream(file)
                    : InputStream.nullInputStream()) {
                return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
            }
        } catch (IOException | InvalidPathException notAReadableFile) {
            // Most words of a command are not files.
            return "";
        }
    }
}
