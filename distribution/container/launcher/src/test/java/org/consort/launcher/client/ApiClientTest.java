package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiClientTest {

    @TempDir
    private Path folder;

    private Optional<String> tokenOf(String lines) throws IOException {
        return ApiClient.token(Files.writeString(folder.resolve("tokens"), lines));
    }

    @Test
    void the_token_with_the_most_rights_is_used() throws IOException {
        assertEquals(Optional.of("w"), tokenOf("prometheus:read = r\nshop: write = w\n"));
        assertEquals(Optional.of("a"), tokenOf("shop:write = w\nann = a\nbob:operate = b\n"));
    }
}
