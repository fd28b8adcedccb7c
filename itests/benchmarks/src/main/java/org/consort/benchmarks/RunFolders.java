package org.consort.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The folders of a run.
 *
 * @param data the products' files; deleted after the run
 * @param logs the members' standard error
 */
public record RunFolders(Path data, Path logs) {

    private static final Path MEMORY = Path.of("/dev/shm");
    private static final int FIRST_PORT = 20_000;
    private static final int BLOCKS = 60;
    private static final int BLOCK = 200;

    /**
     * Returns the folders that are configured by the system properties {@code bench.data} and {@code bench.logs}.
     *
     * @param disk if {@code bench.data} is not set, whether to use the temporary directory even where a memory file
     *     system exists
     */
    public static RunFolders configured(boolean disk) {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        Path base = Files.isDirectory(MEMORY) && !disk ? MEMORY : temporary;
        // Use a random name: some runs execute as root, so another user must not be able to create the directory first.
        String name = "consort-bench-" + UUID.randomUUID();
        String data = System.getProperty("bench.data", base.toString());
        String logs = System.getProperty(
                "bench.logs", temporary.resolve(name + "-logs").toString());
        return new RunFolders(Path.of(data).resolve(name), Path.of(logs));
    }

    public void create() throws IOException {
        Files.createDirectories(data);
        Files.createDirectories(logs);
    }

    /** Returns an empty file for the output of a product's member. */
    Path newLog(String product, int index) throws IOException {
        return Files.writeString(logs.resolve(product + "-" + index + ".err"), "");
    }

    /** When this JVM exits, kills the processes that it has started, and deletes the data folder. */
    public void cleanUpAtExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            remove();
        }));
    }

    /** Deletes the data folder if it exists. */
    void remove() {
        if (!Files.exists(data)) {
            return;
        }
        try (Stream<Path> files = Files.walk(data)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException | UncheckedIOException e) {
            // A killed member may still be closing its files; what remains does no harm.
            System.err.println("could not remove all of " + data + ": " + e);
        }
    }

    /** Finds a range of currently free ports that is large enough for all members, and returns its first port. */
    public static int freePorts(int members) {
        Random random = new Random();
        for (int tries = 0; tries < BLOCKS; tries++) {
            int base = FIRST_PORT + random.nextInt(BLOCKS) * BLOCK;
            if (areFree(base, members * MemberLocation.PORTS)) {
                return base;
            }
        }
        throw new IllegalStateException(
                "no " + members * MemberLocation.PORTS + " free ports in a row from " + FIRST_PORT + " on");
    }

    private static boolean areFree(int base, int count) {
        for (int port = base; port < base + count; port++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException taken) {
                return false;
            }
        }
        return true;
    }
}
