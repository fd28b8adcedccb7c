package org.consort.testkit.sim;

import java.util.List;
import java.util.Set;
import org.consort.ProtocolStack;

/** A failure or an operator's action during a run. Processes are identified by their node names. */
public sealed interface Fault {

    /**
     * A process crashes.
     *
     * @param evident true if its port refuses connections from now on, which proves the crash; false if the whole
     *     machine goes silent
     * @param restartMillis the delay until the node restarts; negative if it never restarts
     */
    record Crash(String who, boolean evident, long restartMillis) implements Fault {}

    /**
     * A process is killed, even if it has the last copy of the state. The group's state may be lost, but an older state
     * must not replace it. Has no effect in a {@code ProtocolSim}.
     *
     * @param power true if the machine loses power, false if only the process is killed
     * @param disk what happens to the node's disk; must not be {@link DiskFate#COPIED}
     * @param restartMillis the delay until the node restarts
     */
    record Kill(String who, boolean power, DiskFate disk, long restartMillis) implements Fault {}

    /** A process pauses. Frames that are sent to it are queued until it resumes. */
    record Pause(String who, long millis) implements Fault {}

    /** A process slows down for a time, so that each burst of work takes {@code burstMicros}. */
    record Slow(String who, long burstMicros, long millis) implements Fault {}

    /** The network drops all traffic in one direction between two nodes. Both ends notice this only after a delay. */
    record Cut(String from, String to, long millis) implements Fault {}

    /** Partitions the network for the given time, with the named nodes on one side and all other nodes on the other. */
    record Split(Set<String> side, long millis) implements Fault {}

    /**
     * A firewall resets all connections from and to a node, so that the ports of each side appear closed to the other
     * side. Has no effect in a {@code ProtocolSim}.
     */
    record Firewall(String who, long millis) implements Fault {}

    /**
     * A firewall drops new connections to a node, while that node can still connect to the other nodes. Has no effect
     * in a {@code ProtocolSim}.
     */
    record PortFiltered(String who, long millis) implements Fault {}

    /** Each link to a node is limited to the given bandwidth. Has no effect in a {@code ProtocolSim}. */
    record Throttle(String who, long bytesPerSecond, long millis) implements Fault {}

    /**
     * A second process runs with a node's name and data directory, but at another address. Has no effect in a
     * {@code ProtocolSim}.
     */
    record SecondProcess(String who, long millis) implements Fault {}

    /** A link breaks, and the frames in flight on it are lost. */
    record Break(String from, String to) implements Fault {}

    /** A link's capacity drops to {@code room} frames in flight, so that its sender meets back pressure. */
    record Full(String from, String to, int room, long millis) implements Fault {}

    /** The process {@code who} suspects the process {@code whom}, although that process is alive. */
    record FalseSuspicion(String who, String whom, long millis) implements Fault {}

    /**
     * The process {@code who} receives proof that the process {@code whom} has crashed, although that process is alive.
     * No protocol is expected to survive this.
     */
    record FalseEvidence(String who, String whom) implements Fault {}

    /**
     * A live process's port is closed on transports that the group does not use. This must not count as a crash. Has no
     * effect in a {@code ProtocolSim}.
     */
    record StaleEvidence(String who, String whom) implements Fault {}

    /** A process's clock jumps forward. */
    record ClockJump(String who, long millis) implements Fault {}

    /**
     * The wall clock of a node's machine is set back, and remains wrong when the node restarts. Has no effect in a
     * {@code ProtocolSim}.
     */
    record ClockSetBack(String who, long millis) implements Fault {}

    /** A new node joins, or a node that has left or crashed starts again. */
    record Join(String who) implements Fault {}

    /** A node proposes a stack change to the group. Has no effect in a {@code ProtocolSim}. */
    record ChangeStack(String who, ProtocolStack stack) implements Fault {}

    /**
     * An operator forces the group to continue with the given stack and only the members that this node can reach. Has
     * no effect in a {@code ProtocolSim}.
     */
    record Force(String who, ProtocolStack stack, org.consort.Force how) implements Fault {}
    /**
     * All processes are killed at once, and then restart one after another.
     *
     * @param power true for a power failure, in which the disks lose data that was not synced; false if only the
     *     processes are killed
     * @param restartMillis the maximum time until a node restarts
     */
    record KillAll(boolean power, long restartMillis) implements Fault {}

    /**
     * The largest possible minority of the newest view crashes at once, counting members that are already down. Members
     * that have the group's state are chosen first. Has no effect in a {@code ProtocolSim}.
     *
     * @param evident true if only the processes die; false if the machines lose power
     * @param disk what happens to the disks of the crashed nodes
     * @param restartMillis the delay until the nodes restart
     */
    record CrashMinority(boolean evident, DiskFate disk, long restartMillis) implements Fault {}

    /**
     * Waits for a view that excludes a running node, and then kills members of that view, up to a minority of all
     * nodes. Has no effect in a {@code ProtocolSim}.
     *
     * @param evident true if only the processes die; false if the machines lose power
     * @param delayMillis the time between the view and the kills
     * @param restartMillis the delay until the nodes restart
     */
    record CrashLastCopies(boolean evident, long delayMillis, long restartMillis) implements Fault {}

    /** What happens to the disk of a dead node. */
    enum DiskFate {
        /** The disk keeps the data that was synced. */
        KEPT,
        /** The disk is replaced by an empty disk. */
        EMPTIED,
        /** The last log file is overwritten with zeros from a random position on, although that data was synced. */
        ZEROED,
        /** The last log file is truncated at a random position, although that data was synced. */
        TRUNCATED,
        /** A bit flips in data that was synced. */
        FLIPPED,
        /** The disk is reverted to its last {@link DiskImage}, if there is one. */
        STALE,
        /** The disk's content is replaced by a copy of another node's files. */
        COPIED
    }

    /** An image of a node's disk is saved, to which {@link DiskFate#STALE} can later revert the disk. */
    record DiskImage(String who) implements Fault {}

    /** A node's disk is full for a time. */
    record DiskFull(String who, long millis) implements Fault {}

    /** A node's disk is limited to this capacity in bytes, for the log and all other files together. */
    record DiskSmall(String who, long bytes) implements Fault {}

    /** For a time, each operation on a node's disk takes {@code micros}. */
    record DiskSlow(String who, long micros, long millis) implements Fault {}

    /** A node's disk hangs for a time: its operations neither complete nor fail. */
    record DiskHangs(String who, long millis) implements Fault {}

    /** For a time, a node needs {@code eachMillis} to write a snapshot of its log, as if the state were large. */
    record SnapshotsSlow(String who, long eachMillis, long millis) implements Fault {}

    /**
     * Copies of these nodes start from their {@linkplain DiskImage disk images}, at other addresses and with each other
     * as seeds. The events of the copies are not recorded in the history.
     */
    record StartCopies(List<String> nodes) implements Fault {}

    /** A node's disk fails to sync files this many times. */
    record DiskFails(String who, int times) implements Fault {}

    /** A node's process dies. While it is down, a bit flips in old data on its disk. */
    record DiskFlips(String who, long restartMillis) implements Fault {}

    /** A layer of a node. */
    enum Part {
        /** One of the node's models (replicated state machines). */
        MODEL,
        /** The protocol that the group currently uses. */
        PROTOCOL,
        /** The transport, with its port. */
        TRANSPORT
    }

    /**
     * A module of a node is updated in place to another version. Has no effect in a {@code ProtocolSim}.
     *
     * @param awayMillis the time between the removal of the old version and the start of the new version
     */
    record Replace(String who, Part part, long awayMillis) implements Fault {}

    /** A node leaves the group gracefully. */
    record Leave(String who) implements Fault {}

    /**
     * A process crashes when it sends its k-th frame from now on.
     *
     * @param sends the number k, starting at 1
     * @param before true if the process crashes just before that frame is sent, false if just after
     */
    record CrashAtSend(String who, long sends, boolean before, boolean evident) implements Fault {}
}
