package org.consort.internal.osgi;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;

/**
 * Runs one version of a server at a time, for the target of a {@link ManagedConfiguration}. A version that can't be
 * opened leaves the previous one running, however often it is tried. Not thread-safe.
 */
public final class ReplaceableServer implements Closeable {

    /** Opens a server, or fails and leaves nothing open. */
    public interface Opener {
        /** Returns what closes the server. The port is free once that has returned. */
        Closeable open() throws IOException;
    }

    /**
     * A server with valid settings.
     *
     * @param settings versions with equal settings are the same server
     */
    public record Version(Object settings, InetSocketAddress address, Opener opener) {}

    private record Failure(Object settings, RuntimeException cause) {}

    private Optional<Version> lastGood = Optional.empty();
    private Optional<Closeable> server = Optional.empty();
    private boolean isRunning;

    /** The version that has failed only after the running server had been closed for it. */
    private Optional<Failure> failure = Optional.empty();

    /**
     * Replaces the running server, unless it has these settings.
     *
     * @throws RuntimeException if this version can't be opened
     */
    public void apply(Version next) {
        failure = failure.filter(last -> last.settings.equals(next.settings));
        if (isRunning) {
            Version running = lastGood.orElseThrow();
            if (running.settings.equals(next.settings)) {
                return;
            }
            // If the running server has the port, only the host can be tried.
            boolean isSamePort = running.address.getPort() == next.address.getPort();
            requireFree(next.address, isSamePort ? 0 : next.address.getPort());
            if (failure.isPresent()) {
                throw failure.get().cause;
            }
        }
        try {
            replace(next);
        } catch (RuntimeException e) {
            failure = Optional.of(new Failure(next.settings, e));
            try {
                lastGood.ifPresent(this::replace);
            } catch (RuntimeException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    private void replace(Version next) {
        Optional<Version> opened = Optional.of(next);
        try {
            close();
            server = Optional.of(next.opener.open());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastGood = opened;
        isRunning = true;
    }

    /**
     * Checks that a server could listen at this address.
     *
     * @throws IllegalStateException if it could not
     */
    public static void requireFree(InetSocketAddress address) {
        requireFree(address, address.getPort());
    }

    private static void requireFree(InetSocketAddress address, int port) {
        try (ServerSocket free = new ServerSocket()) {
            free.setReuseAddress(true);
            free.bind(new InetSocketAddress(address.getAddress(), port));
        } catch (IOException e) {
            throw new IllegalStateException(
                    "can't listen on " + address.getHostString() + ":" + address.getPort() + ": " + e.getMessage()
                            + ". Stop the program that has the port, or set another 'port' or 'host'",
                    e);
        }
    }

    /** Closes the running server, if there is one. If that fails, the next call tries again. */
    @Override
    public void close() throws IOException {
        isRunning = false;
        if (server.isPresent()) {
            server.get().close();
            server = Optional.empty();
        }
    }
}
