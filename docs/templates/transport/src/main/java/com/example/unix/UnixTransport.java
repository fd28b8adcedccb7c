package com.example.unix;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.links.LinkSettings;
import org.consort.links.TransportCounters;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.nio.SelectorEventLoop;
import org.consort.links.nio.SocketListener;
import org.consort.links.nio.SocketTransport;
import org.consort.links.transport.ChannelContext;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** Listens on a Unix domain socket. The socket's path is this node's address. */
final class UnixTransport extends SocketTransport<UnixChannel, SelectorEventLoop> {

    /** The handshake format, with the magic numbers "UNXQ" and "UNXA" and wire version 1.0. */
    private static final HandshakeFraming FRAMING = new HandshakeFraming(0x51584e55, 0x41584e55, 1, 0);

    private final Path path;

    UnixTransport(LinkSettings settings, Path path) {
        super(settings, FRAMING, new TransportCounters(), "unix", 4);
        this.path = path;
        try {
            listen(new SocketListener<>(bind(path), this));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + path + " (" + e + "): set another 'path'", e);
        }
    }

    static boolean isAddress(String text) {
        return text.matches("/\\P{Cc}+") && text.getBytes(StandardCharsets.UTF_8).length <= 100;
    }

    private static ServerSocketChannel bind(Path path) throws IOException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(path);
        // A socket file outlives the process that created it. Replace the file only if no process is listening on it.
        if (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)) {
            try {
                SocketChannel.open(address).close();
            } catch (ConnectException nobody) {
                Files.delete(path);
            }
        }
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return server.bind(address, SocketListener.BACKLOG);
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    @Override
    public String address() {
        return path.toString();
    }

    @Override
    protected SelectorEventLoop newLoop() {
        return new SelectorEventLoop(this);
    }

    @Override
    protected UnixChannel newChannel(
            ChannelRequest request, ChannelHandler handler, SelectorEventLoop loop, ChannelContext context) {
        return new UnixChannel(request, handler, loop, context);
    }
}
