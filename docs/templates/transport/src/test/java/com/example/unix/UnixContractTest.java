package com.example.unix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.TransportContract;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixContractTest extends TransportContract {

    @TempDir
    private Path folder;

    private int sockets;

    @Override
    protected Transport open() {
        return open(folder.resolve("socket-" + sockets++).toString());
    }

    private static Transport open(String path) {
        return new UnixTransportFactory().open(new Settings("transport unix", Map.of("path", path)));
    }

    @Override
    public SocketAddress socketAddress(String address) {
        return UnixDomainSocketAddress.of(address);
    }

    @Test
    void socket_file_is_replaced_only_if_no_process_listens_on_it() {
        Transport first = bed().transport();
        assertThrows(UncheckedIOException.class, () -> open(first.address()));
        first.close();
        bed().keep(open(first.address()));
    }

    @Test
    void regular_file_at_the_socket_path_is_not_replaced() throws IOException {
        Path file = Files.writeString(folder.resolve("notes"), "kept");
        assertThrows(UncheckedIOException.class, () -> open(file.toString()));
        assertEquals("kept", Files.readString(file));
    }
}
