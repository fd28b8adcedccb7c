package org.consort.testkit.sim;

import java.util.Set;
import org.consort.ProtocolStack;

/** Something that goes wrong, or that somebody wants, at a time of a run. Processes go by the names of their nodes. */
public sealed interface Fault {

    /**
     * A process dies.
     *
     * @param evident true if its port refuses connections from now on; false if the whole machine went silent
     * @param restartMillis when the node starts again; negative for never
     */
    record Crash(String who, boolean evident, long restartMillis) implements Fault {}

    /**
     * A process dies, whoever else is left: the group's state may be lost, but no old state may take its place. Bare machines ignore it.
     *
     * @param power true if its machine loses its power, false if only the process is killed
     * @param disk what becomes of its disk meanwhile: {@link DiskFate#KEPT} or {@link DiskFate#EMPTIED}
     * @param restartMillis when the node starts again
     */
    record Kill(String who, boolean power, DiskFate disk, long restartMillis) implements Fault {}

    /** A process pauses; what others send it waits. */
    record Pause(String who, long millis) implements Fault {}

    /** A process needs this long for each burst of work. */
    record Slow(String who, long burstMicros, long millis) implements Fault {}

    /** Nothing gets through one way; both ends notice late. */
    record Cut(String from, String to, long millis) implements Fault {}

    /** Nothing gets through between two sides, both ways. */
    record Split(Set<String> side, long millis) implements Fault {}

    /** A firewall resets all connections from and to a node, so that each side finds the other's ports closed. Bare machines ignore it. */
    record Firewall(String who, long millis) implements Fault {}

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

    /** A live process counts as proven dead: outside of what any protocol survives. */
    record FalseEvidence(String who, String whom) implements Fault {}

    /** A live process's port is closed on transports that neither end's group runs on: it proves nothing. Bare machines ignore it. */
    record StaleEvidence(String who, String whom) implements Fault {}

    /** A process's clock jumps forward. */
    record ClockJump(String who, long millis) implements Fault {}

    /** The wall clock of a node's machine is set back, and stays so when the node restarts. Bare machines ignore it. */
    record ClockSetBack(String who, long millis) implements Fault {}

    /** A new node joins, or one that left or crashed comes back. */
    record Join(String who) implements Fault {}

    /** A node proposes another stack to the group. Bare machines ignore it. */
    record Restack(String who, ProtocolStack stack) implements Fault {}

    /** An operator forces the group to continue with another stack, as far as this node reaches. Bare machines ignore it. */
    record Force(String who, ProtocolStack stack, org.consort.Force how) implements Fault {}
    /**
     * All processes die at once, and start again one after the other.
     *
     * @param power true if the power goes, so that disks lose what is not stable; false if only the processes are killed
     * @param restartMillis the longest that one takes to start again
     */
    record KillAll(boolean power, long restartMillis) implements Fault {}

    /**
     * As many processes die at once as the newest view can lose without losing anything that was acknowledged: fewer than half of its members, counting
     * those that are not there already. The first to die are those that have the group's state. Bare machines ignore it.
     *
     * @param evident true if only the processes die; false if the machines lose their power
     * @param disk what becomes of their disks meanwhile
     * @param restartMillis when the nodes start again
     */
    record CrashMinority(boolean evident, DiskFate disk, long restartMillis) implements Fault {}

    /**
     * Waits for a view that lacks a running node, and then kills its members, as many as are a minority of all nodes. Bare machines ignore it.
     *
     * @param evident true if only the processes die; false if the machines lose their power
     * @param delayMillis time between the view and the kills
     * @param restartMillis when the nodes start again
     */
    record CrashLastCopies(boolean evident, long delayMillis, long restartMillis) implements Fault {}

    /** What becomes of a dead node's disk. */
    enum DiskFate {
        /** It keeps what was stable. */
        KEPT,
        /** It is replaced by an empty one. */
        EMPTIED,
        /** Somebody replaces what it has by a copy of another node's files. */
        COPIED
    }

    /** A node's disk is full for a time. */
    record DiskFull(String who, long millis) implements Fault {}

    /** A node's disk holds only this many bytes, for its log and all other files. */
    record DiskSmall(String who, long bytes) implements Fault {}

    /** A node's disk takes this long for each piece of work. */
    record DiskSlow(String who, long micros, long millis) implements Fault {}

    /** A node's disk fails to make files stable, so many times. */
    record DiskFails(String who, int times) implements Fault {}

    /** A node's process dies, and while it is down a bit flips in what its disk had long kept. */
    record DiskFlips(String who, long restartMillis) implements Fault {}

    /** A layer of a node. */
    enum Part {
        /** One of the models. */
        MODEL,
        /** What orders the log now. */
        PROTOCOL,
        /** The transport, with its port. */
        TRANSPORT
    }

    /**
     * A module of a node is updated in place to another version. Bare machines ignore it.
     *
     * @param awayMillis how long neither version is there
     */
    record Replace(String who, Part part, long awayMillis) implements Fault {}

    /** A node leaves the group gracefully. */
    record Leave(String who) implements Fault {}

    /**
     * A process dies at its k-th send from now on.
     *
     * @param sends which send, from 1
     * @param before true if that frame is not sent any more
     */
    record CrashAtSend(String who, long sends, boolean before, boolean evident) implements Fault {}
}
