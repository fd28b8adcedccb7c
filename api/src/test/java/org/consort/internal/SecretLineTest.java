package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.spi.access.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reading of secrets and tokens. In the test data, {@code @} stands for 32 random characters. */
class SecretLineTest {

    private static final String RANDOM = "4mJp1c0Yb8x0TtB1yq1m5r0q3k8m0GZJ";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"@==", "my #1 horse; it's \"@\"", "\"$a#${@", "$2y$10$@", "größer \u0645\u200c\u06cc @"})
    void a_value_with_spaces_or_punctuation_is_taken_literally(String pattern) {
        String value = pattern.replace("@", RANDOM);

        assertEquals(
                List.of(new SecretLine(2, "k1", value)),
                SecretLine.named("# k0\r\n k1 = " + value + " \r\n", "SECRET"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            k1 = "@"                 | quotes
            k1 = '@'                 | quotes
            k1 = \u201c@\u201d       | quotes
            k1 = @ # new             | comment
            k1 = @ #new              | comment
            k1 = two words @ # new   | comment
            ; old = @                | must begin with '#'
            k1 = ${env:SECRET}       | variable
            k1 = ${env:SECRET:-@}    | variable
            k1 = $(cat /run/@)       | variable
            k1 = $SECRET             | variable
            k1 =\u00a0@              | NO-BREAK SPACE
            k1 = @\u200b             | ZERO WIDTH SPACE
            @=                       | is not NAME = SECRET
            k1: @                    | is not NAME = SECRET
            """)
    void a_line_in_another_syntax_is_refused_with_the_cause_but_without_its_value(String line, String cause) {
        assertRefused(() -> SecretLine.named("\n" + line.replace("@", RANDOM), "SECRET"), "line 2", cause);
    }

    @Test
    void a_file_in_utf_16_is_refused_with_or_without_a_byte_order_mark() {
        for (var charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            assertRefused(() -> tokens(("a = " + RANDOM).getBytes(charset)), "UTF-16", "save it as UTF-8");
        }
    }

    @Test
    void the_letter_case_of_a_role_does_not_matter() throws IOException {
        assertEquals(
                Optional.of(new TokenFile.Client("a", Role.READ)),
                tokens(("a:READ = " + RANDOM).getBytes(StandardCharsets.UTF_8)).client(RANDOM));
    }

    @Test
    void a_token_with_two_roles_is_refused() {
        String text = "a = @\na:read = @".replace("@", RANDOM);

        assertRefused(() -> tokens(text.getBytes(StandardCharsets.UTF_8)), "line 2", "another role");
    }

    @Test
    void a_client_uses_the_first_token_with_the_most_rights_which_needs_no_name() {
        assertEquals(RANDOM + "2", TokenFile.strongest("a:read = @1\nb:write = @2\nc:write = @3".replace("@", RANDOM)));
        assertEquals(RANDOM + "=", TokenFile.strongest(RANDOM + "=\n"));
    }

    private TokenFile tokens(byte[] content) throws IOException {
        return TokenFile.read(Files.write(Files.createTempFile(folder, "", ""), content), "http", error -> {});
    }

    private static void assertRefused(Executable call, String... words) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, call).getMessage());
        assertTrue(List.of(words).stream().allMatch(message::contains), message);
        assertFalse(message.contains(RANDOM), message);
    }
}
