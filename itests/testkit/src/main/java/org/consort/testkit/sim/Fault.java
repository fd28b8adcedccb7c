package org.consort.testkit.sim;

import java.util.List;
import java.util.Set;
import org.consort.ProtocolStack;

/** A failure or an operator's action during a run. Processes are identified by their node names. */
public sealed interface Fault {

    /**
     * A process dies.
     *
     * @param evident true if its port refuses connections from now on; false if the whole machine went silent
     * @param restartMillis when the node starts again; negative for never
     */
    record Crash(String who, boolean evident, long restartMillis) implements Fault {}

    /**
     * A process dies, even if it has the last copy of the state. The group's state may be lost, but an older state must
     * not replace it. Bare machines ignore it.
     *
     * @param power true if the machine loses power, false if only the process is killed
     * @param disk what happens to its disk; not {@link DiskFate#COPIED}
     * @param restartMillis when the node restarts
     */
    record Kill(String who, boolean power, DiskFate disk, long restartMillis) implements Fault {}

    /** A process pauses. Frames for it are queued. */
    record Pause(String who, long millis) implements Fault {}

    /** A process needs this long for each burst of work. */
    record Slow(String who, long burstMicros, long millis) implements Fault {}

    /** The network drops everything in one direction. Both ends notice only after a delay. */
    record Cut(String from, String to, long millis) implements Fault {}

    /** The network is partitioned into two sides. */
    record Split(Set<String> side, long millis) implements Fault {}

    /**
     * A firewall resets all connections from and to a node, so that each side finds the other's ports closed. Bare
     * machines ignore it.
     */
    record Firewall(String who, long millis) implements Fault {}

    /** A firewall drops new connections to a node, which can still connect to the others. Bare machines ignore it. */
    record PortFiltered(String who, long millis) implements Fault {}

    /** Each link to a node has this bandwidth. Bare machines ignore it. */
    record Throttle(String who, long bytesPerSecond, long millis) implements Fault {}

    /** A second process runs with a node's name and data directory, at another address. Bare machines ignore it. */
    record SecondProcess(String who, long millis) implements Fault {}

    /** A link breaks and loses what is in flight. */
    record Break(String from, String to) implements Fault {}

    /** A link has room for very few frames. */
    record Full(String from, String to, int room, long millis) implements Fault {}

    /** A live process is suspected. */
    record FalseSuspicion(String who, String whom, long millis) implements Fault {}

    /** A live process is reported as provably dead. No protocol is expected to survive this. */
    record FalseEvidence(String who, String whom) implements Fault {}

    /**
     * A live process's port is closed on transports that the group does not use, which must not count as a crash. Bare
     * machines ignore it.
     */
    record StaleEvidence(String who, String whom) implements Fault {}

    /** A process's clock jumps forward. */
    record ClockJump(String who, long millis) implements Fault {}

    /**
     * The wall clock of a node's machine is set back, and remains wrong when the node restarts. Bare machines ignore
     * it.
     */
    record ClockSetBack(String who, long millis) implements Fault {}

    /** A new node joins, or one that left or crashed comes back. */
    record Join(String who) implements Fault {}

    /** A node proposes another stack to the group. Bare machines ignore it. */
    record ChangeStack(String who, ProtocolStack stack) implements Fault {}

    /**
     * An operator forces the group to continue with another stack and the members that this node can reach. Bare
     * machines ignore it.
     */
    record Force(String who, ProtocolStack stack, org.consort.Force how) implements Fault {}
    /**
     * All processes die at once, and start again one after the other.
     *
     * @param power true for a power failure, so that disks lose what is not stable; false if only the processes are
     *     killed
     * @param restartMillis the maximum time until a node restarts
     */
    record KillAll(boolean power, long restartMillis) implements Fault {}

    /**
     * The largest possible minority of the newest view dies at once, counting members that are already down. Members
     * that have the group's state die first. Bare machines ignore it.
     *
     * @param evident true if only the processes die; false if the machines lose their power
     * @param disk what happens to their disks
     * @param restartMillis when the nodes start again
     */
    record CrashMinority(boolean evident, DiskFate disk, long restartMillis) implements Fault {}

    /**
     * Waits for a view that excludes a running node, and then kills members of that view, up to a minority of all
     * nodes. Bare machines ignore it.
     *
     * @param evident true if only the processes die; false if the machines lose their power
     * @param delayMillis time between the view and the kills
     * @param restartMillis when the nodes start again
     */
    record CrashLastCopies(boolean evident, long delayMillis, long restartMillis) implements Fault {}

    /** What happens to the disk of a dead node. */
    enum DiskFate {
        /** It keeps what was stable. */
        KEPT,
        /** It is replaced by an empty one. */
        EMPTIED,
        /** Its last log file is zeroed from a random byte on, although it was stable. */
        ZEROED,
        /** Its last log file ends at a random byte, although it was stable. */
        TRUNCATED,
        /** A bit flips in data that was stable. */
        FLIPPED,
        /** It goes back to its last {@link DiskImage}, if there is one. */
        STALE,
        /** Its content is replaced by a copy of another node's files. */
        COPIED
    }

    /** Somebody takes an image of a node's disk, for {@link DiskFate#STALE}. */
    record DiskImage(String who) implements Fault {}

    /** A node's disk is full for a time. */
    record DiskFull(String who, long millis) implements Fault {}

    /** A node's disk holds only this many bytes, for its log and all other files. */
    record DiskSmall(String who, long bytes) implements Fault {}

    /** A node's disk takes this long for each operation. */
    record DiskSlow(String who, long micros, long millis) implements Fault {}

    /** No operation on a node's disk completes for a time, and none fails. */
    record DiskHangs(String who, long millis) implements Fault {}

    /** For a time, a node needs {@code eachMillis} to write a snapshot of its log, as if the state were large. */
    record SnapshotsSlow(String who, long eachMillis, long millis) implements Fault {}

    /**
     * The {@linkplain DiskImage images} of these nodes start at other addresses, with each other as seeds. What they do
     * is not part of the history.
     */
    record StartCopies(List<String> nodes) implements Fault {}

    /** A node's disk fails to sync files this many times. */
    record DiskFails(String who, int times) implements Fault {}

    /** A node's process dies. While it is down, a bit flips in old data on its disk. */
    record DiskFlips(String who, long restartMillis) implements Fault {}

    /** A layer of a node. */
    enum Part {
        /** One of the models. */
        MODEL,
        /** The current protocol. */
        PROTOCOL,
        /** The transport, with its port. */
        TRANSPORT
    }

    /**
     * A module of a node is updated in place to another version. Bare machines ignore it.
     *
     * @param awayMillis the time between the removal of the old version and the start of the new one
     */
    record Replace(String who, Part part, long awayMillis) implements Fault {}

    /** A node leaves the group gracefully. */
    record Leave(String who) implements Fault {}

    /**
     * A process dies at its k-th send from now on.
     *
     * @param sends which send, from 1
     * @param before true if that frame is not sent
     */
    record CrashAtSend(String who, long sends, boolean before, boolean evident) implements Fault {}
}
