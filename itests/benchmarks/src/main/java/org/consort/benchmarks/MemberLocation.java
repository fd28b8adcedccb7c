package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.consort.processes.Await;
import org.consort.processes.HostNetwork;

/**
 * A member's index, ports and folder.
 *
 * @param index from 0
 * @param members how many there are
 * @param basePort the first port of all that the run may use
 * @param folder empty at start, this member's own; its siblings have the same parent
 * @param options the command-line options
 * @param isolated whether each member has its own {@link HostNetwork network namespace}
 */
record MemberLocation(int index, int members, int basePort, Path folder, Options options, boolean isolated) {

    /** Ports that each member has. */
    static final int PORTS = 10;

    /** The IP address of a member. */
    String host(int member) {
        return isolated ? HostNetwork.address(member + 1) : "127.0.0.1";
    }

    /** The IP address of this member. */
    String host() {
        return host(index);
    }

    /** The {@code host:port} of a member for one of ten purposes. */
    String address(int member, int slot) {
        return host(member) + ":" + port(member, slot);
    }

    /** The port of a member for one of ten purposes. */
    int port(int member, int slot) {
        return basePort + member * PORTS + slot;
    }

    /** A port of this member. */
    int port(int slot) {
        return port(index, slot);
    }

    /** True if the shortest sane failure detection is wanted in place of the product's default. */
    boolean fastDetection() {
        return options.text("fd", "default").equals("fast");
    }

    /**
     * Waits until the members before this one have passed their turn: for products that merge slowly if all start at
     * once.
     */
    void awaitTurn() {
        if (index > 0) {
            await("member " + (index - 1) + " to join", () -> Files.exists(turn(index - 1)));
        }
    }

    /** Waits for a step of the startup. All members may wait at once, so they check less often in a large group. */
    void await(String what, Callable<Boolean> condition) {
        Await.until(Duration.ofSeconds(120), Duration.ofMillis(4L * members), what, condition);
    }

    /** Lets the next member start. */
    void passTurn() throws IOException {
        Files.createFile(turn(index));
    }

    private Path turn(int member) {
        return folder.resolveSibling("joined-" + member);
    }
}
