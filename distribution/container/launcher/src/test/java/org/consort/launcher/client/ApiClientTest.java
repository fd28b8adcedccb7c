package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.commands.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiClientTest {

    @TempDir
    private Path folder;

    private Optional<String> tokenOf(String lines) throws IOException {
        return ApiClient.token(Files.writeString(folder.resolve("tokens"), lines));
    }

    @Test
    void delete_request_without_a_response_is_not_retried() throws IOException {
        AtomicInteger received = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            received.incrementAndGet();
            throw new IOException("closes the connection");
        });
        server.start();
        try {
            ApiClient client = new ApiClient("127.0.0.1:" + server.getAddress().getPort());
            assertThrows(
                    IOException.class,
                    () -> client.send(new Endpoint.Request("DELETE", "/", Optional.empty()), line -> {}));
            assertEquals(1, received.get());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void client_picks_the_token_with_the_most_rights_from_the_token_file() throws IOException {
        assertEquals(Optional.of("w"), tokenOf("prometheus:read = r\nshop: write = w\n"));
        assertEquals(Optional.of("a"), tokenOf("shop:write = w\nann = a\nbob:operate = b\n"));
    }
}
