package org.consort.spi.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketErrorsTest {

    @Test
    void timeout_or_missing_route_is_not_a_refusal() {
        assertTrue(SocketErrors.isRefused(new ConnectException("Connection refused")));
        assertTrue(SocketErrors.isRefused(new ConnectException("connect(..) failed with error(-111): refus?e")));
        assertFalse(SocketErrors.isRefused(new ConnectException("connection timed out after 1000 ms")));
        assertFalse(SocketErrors.isRefused(new NoRouteToHostException("No route to host")));
    }

    @Test
    void foreign_address_is_not_in_use() {
        assertTrue(SocketErrors.isAddressInUse(new BindException("Address already in use")));
        assertFalse(SocketErrors.isAddressInUse(new BindException("Cannot assign requested address")));
    }

    /** The GNU C library reads a language's messages from a path that may lead out of its own folder. */
    @Test
    void translated_errors_are_recognized(@TempDir Path folder) throws Exception {
        Path messages = Files.createDirectories(folder.resolve("LC_MESSAGES")).resolve("libc.mo");
        Files.write(
                messages, catalogue(List.of("Address already in use", "Connection refused", "belegt", "abgelehnt")));
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Translated.class.getName());
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("LANGUAGE", "../../.." + folder);

        String output = new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        Assumptions.assumeFalse(output.contains("Connection refused"), "this C library does not translate its errors");
        assertEquals(List.of("belegt true", "abgelehnt true"), output.lines().toList());
    }

    /** Returns a gettext catalogue. The list has the originals in sorted order, and then their translations. */
    private static byte[] catalogue(List<String> texts) {
        int headerBytes = 28;
        int count = texts.size() / 2;
        ByteBuffer file = ByteBuffer.allocate(1024).order(ByteOrder.LITTLE_ENDIAN);
        file.putInt(0x950412de).putInt(0).putInt(count);
        file.putInt(headerBytes).putInt(headerBytes + 8 * count).putInt(0).putInt(0);
        int offset = headerBytes + 8 * texts.size();
        for (String text : texts) {
            file.putInt(text.length()).putInt(offset).put(offset, text.getBytes(StandardCharsets.US_ASCII));
            offset += text.length() + 1;
        }
        return file.array();
    }

    /** Causes both errors, and prints their texts and whether they are recognized. */
    static final class Translated {
        public static void main(String[] arguments) throws IOException {
            InetAddress loopback = InetAddress.getLoopbackAddress();
            int port;
            try (ServerSocket listener = new ServerSocket(0, 1, loopback)) {
                port = listener.getLocalPort();
                try {
                    new ServerSocket(port, 1, loopback).close();
                } catch (BindException e) {
                    System.out.println(e.getMessage() + " " + SocketErrors.isAddressInUse(e));
                }
            }
            try {
                new Socket(loopback, port).close();
            } catch (ConnectException e) {
                System.out.println(e.getMessage() + " " + SocketErrors.isRefused(e));
            }
        }
    }
}
