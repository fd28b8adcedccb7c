package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFactsTest {

    @Test
    void variables_are_found_in_every_syntax_and_an_incomplete_file_gives_no_answer(@TempDir Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("app.cfg"), """
                plain = $5 {a}
                # comment = ${a}
                typed = ["a", "${env:B}"]
                escaped : \\u0024{a}
                continued = a, \\
                  # comment
                  ${b}
                """);
        String uri = file.toUri().toString();

        assertEquals(
                Optional.of(Set.of("typed", "escaped", "continued")),
                FileFacts.read(uri, "UTF-8", Set.of("PLAIN")).map(FileFacts::variables));
        assertEquals(Optional.empty(), FileFacts.read(uri, "UTF-8", Set.of("missing")));
        Files.delete(file);
        assertEquals(Optional.empty(), FileFacts.read(uri, "UTF-8", Set.of()));
    }
}
