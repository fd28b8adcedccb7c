package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.consort.internal.TokenFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitialTokenTest {

    @TempDir
    private Path folder;

    @Test
    void first_start_creates_an_owner_only_token_file_and_later_starts_keep_it() throws Exception {
        Path file = folder.resolve("tokens");

        TokenFile tokens = TokenFile.read(InitialToken.in(file), "org.consort.http", error -> {});
        String made = Files.readString(file);
        InitialToken.in(file);

        assertEquals(made, Files.readString(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        String token = made.substring(made.indexOf('=') + 1).trim();
        assertEquals(
                Optional.of("first"), tokens.clientOfHeader("Bearer " + token).map(TokenFile.Client::name));
        assertEquals(Optional.empty(), tokens.clientOfHeader("Bearer first"));
    }

    @Test
    void generated_tokens_are_unique() throws Exception {
        assertFalse(Files.readString(InitialToken.in(folder.resolve("a")))
                .equals(Files.readString(InitialToken.in(folder.resolve("b")))));
    }

    @Test
    void error_names_the_token_file_if_its_directory_is_missing() {
        Path file = folder.resolve("nowhere/tokens");

        assertTrue(assertThrows(IllegalArgumentException.class, () -> InitialToken.in(file))
                .getMessage()
                .contains(file.toString()));
    }
}
