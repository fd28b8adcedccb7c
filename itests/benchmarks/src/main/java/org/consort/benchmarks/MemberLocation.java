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
 * @param index the member's index, starting at 0
 * @param members the number of members
 * @param basePort the first of the ports that the run may use
 * @param folder this member's own folder, which is initially empty; the folders of all members have the same parent
 * @param options the command-line options
 * @param isolated whether each member has its own {@link HostNetwork network namespace}
 */
public record MemberLocation(int index, int members, int basePort, Path folder, Options options, boolean isolated) {

    /** The number of ports reserved for each member. */
    static final int PORTS = 10;

    /** The IP address of a member. */
    String host(int member) {
        return isolated ? HostNetwork.address(member + 1) : "127.0.0.1";
    }

    /** The IP address of this member. */
    String host() {
        return host(index);
    }

    /** Returns a member's {@code host:port} address for a slot, which selects one of the member's ten ports. */
    String address(int member, int slot) {
        return host(member) + ":" + port(member, slot);
    }

    /** Returns a member's port for a slot, which selects one of the member's ten ports. */
    int port(int member, int slot) {
        return basePort + member * PORTS + slot;
    }

    /** Returns one of the ports that are reserved for this member. The slot selects which port. */
    int port(int slot) {
        return port(index, slot);
    }

    /**
     * Returns true if the run asks for the shortest reasonable failure detection timeouts instead of the product's
     * defaults.
     */
    boolean fastDetection() {
        return options.text("fd", "default").equals("fast");
    }

    /**
     * Waits until the previous member has called {@code passTurn}. Members start one at a time for products that merge
     * slowly if all members start at once.
     */
    public void awaitTurn() {
        if (index > 0) {
            await("member " + (index - 1) + " to join", () -> Files.exists(turn(index - 1)));
        }
    }

    /**
     * Waits until a start-up condition holds. All members may be polling at the same time, so the polling interval
     * grows with the size of the group.
     */
    public void await(String what, Callable<Boolean> condition) {
        Await.until(Duration.ofSeconds(120), Duration.ofMillis(4L * members), what, condition);
    }

    /** Lets the next member start, by creating the file that it waits for. */
    public void passTurn() throws IOException {
        Files.createFile(turn(index));
    }

    private Path turn(int member) {
        return folder.resolveSibling("joined-" + member);
    }
}
