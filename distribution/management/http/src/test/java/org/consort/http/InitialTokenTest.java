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
    void the_first_start_makes_a_token_that_only_its_owner_reads_and_the_next_keeps_it() throws Exception {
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
    void no_two_nodes_have_the_same() throws Exception {
        assertFalse(Files.readString(InitialToken.in(folder.resolve("a")))
                .equals(Files.readString(InitialToken.in(folder.resolve("b")))));
    }

    @Test
    void a_place_that_is_not_there_is_named() {
        Path file = folder.resolve("nowhere/tokens");

        assertTrue(assertThrows(IllegalArgumentException.class, () -> InitialToken.in(file))
                .getMessage()
                .contains(file.toString()));
    }
}
