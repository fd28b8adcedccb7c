package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One process of a {@link ClusterSim}. All its threads are paused, slowed down and killed together. */
final class SimProcess {

    /** Whether the process is running and, if it is not, how connection attempts to its address fail. */
    enum State {
        RUNNING,
        /** The process has ended, and its port refuses connections. */
        DEAD,
        /** The whole machine is down, so connection attempts get no response. */
        SILENT
    }

    /** See {@link org.consort.host.base.runtime.Environment#suspendedGroups}. */
    final Map<String, List<?>> suspendedGroups = new LinkedHashMap<>();

    final InvariantMonitor invariants = new InvariantMonitor();

    private final SimContext context;
    private final String name;
    private final List<SimThread> simThreads = new ArrayList<>();
    /** Identifies a channel by its transport and its group. */
    record Use(String transport, String group) {}

    private final Map<Use, SimChannel> channels = new LinkedHashMap<>();
    private final SimCrashReporter reporter;
    private final Set<String> closedTransports = new HashSet<>();
    private String host;
    private State state = State.RUNNING;
    private boolean listens = true;
    private long listeningSinceNanos = Long.MIN_VALUE;
    private boolean isClosingTransport;
    private long clockLeadNanos;
    private long sends;
    private long lastSend = Long.MAX_VALUE;
    private Consumer<Boolean> lastSendAction = before -> {};
    private boolean lastSendBefore;

    SimProcess(SimContext context, String name) {
        this.context = context;
        this.name = name;
        this.host = name;
        // Give each process's clock a random origin, because real monotonic clocks differ between processes.
        this.clockLeadNanos = context.random.between(0, 1_000) * VirtualClock.MILLI;
        this.reporter = new SimCrashReporter(this);
        context.move(this);
    }

    SimContext context() {
        return context;
    }

    String name() {
        return name;
    }

    /** Returns the host name that appears in this process's addresses. */
    String host() {
        return host;
    }

    void changeHost(String next) {
        context.vacate(host);
        host = next;
        context.move(this);
    }

    /**
     * Returns the mutable set of the names of transports whose ports are closed. The ports of other transports may
     * still be open.
     */
    Set<String> closedTransports() {
        return closedTransports;
    }

    boolean runs() {
        return state == State.RUNNING;
    }

    /** Returns true if the process is running and its port is open. */
    boolean listens() {
        return runs() && listens;
    }

    /** Opens or closes the process's port. */
    void listen(boolean now) {
        listens = now;
        listeningSinceNanos = context.clock.nowNanos();
    }

    /** Returns true if the process's port has been open continuously since the given time. */
    boolean hasListenedSince(long simNanos) {
        return listens && listeningSinceNanos <= simNanos;
    }

    /**
     * Returns true while the process's transport is about to close. During that time, some peers may miss the
     * announcement that a channel has closed.
     */
    boolean isClosingTransport() {
        return isClosingTransport;
    }

    /** Sets whether the process's transport is about to close. Reset the flag when the transport has opened again. */
    void setClosingTransport(boolean now) {
        isClosingTransport = now;
    }

    State state() {
        return state;
    }

    long nowNanos() {
        return context.clock.nowNanos() + clockLeadNanos;
    }

    long toSimTime(long localNanos) {
        return localNanos - clockLeadNanos;
    }

    void jumpClock(long nanos) {
        clockLeadNanos += nanos;
        channels.values().forEach(SimChannel::rearm);
    }

    /** A new thread of this process. */
    SimThread simThread(Runnable burstEnd) {
        SimThread simThread = new SimThread(context.clock, () -> {
            burstEnd.run();
            if (runs()) {
                invariants.afterStep();
            }
        });
        simThreads.add(simThread);
        return simThread;
    }

    void pause(long nanos) {
        simThreads.forEach(simThread -> simThread.pause(nanos));
    }

    void slow(long nanosPerBurst) {
        simThreads.forEach(simThread -> simThread.slow(nanosPerBurst));
    }

    void restoreSpeed() {
        simThreads.forEach(SimThread::restoreSpeed);
    }

    /** Schedules an action to run just before or just after the k-th send from now on. */
    void atSend(long k, boolean before, Runnable action) {
        lastSend = sends + k;
        lastSendBefore = before;
        lastSendAction = ignored -> action.run();
    }

    /**
     * Called before and after each send. Counts the send, and runs the action that {@code atSend} scheduled for it, if
     * any.
     */
    void sending(boolean before) {
        if (before) {
            sends++;
        }
        if (sends == lastSend && before == lastSendBefore && runs()) {
            lastSendAction.accept(before);
        }
    }

    /** The crash reporter of this process. */
    SimCrashReporter reporter() {
        return reporter;
    }

    void kill(boolean evident) {
        if (evident && runs()) {
            reporter.send();
        }
        state = evident ? State.DEAD : State.SILENT;
        simThreads.forEach(SimThread::kill);
        channels.values().forEach(context.network::remove);
    }

    /** Makes the port of a silent process refuse connections from now on, which reveals that the process is dead. */
    void refuseConnections() {
        if (state == State.SILENT) {
            state = State.DEAD;
        }
    }

    void add(Use use, SimChannel channel) {
        if (channels.containsKey(use)) {
            throw new IllegalStateException("group " + use.group() + " has a channel already");
        }
        channels.put(use, channel);
    }

    void remove(Use use, SimChannel channel) {
        channels.remove(use, channel);
    }

    Optional<SimChannel> channel(Use use) {
        return Optional.ofNullable(channels.get(use));
    }

    List<SimChannel> channels() {
        return List.copyOf(channels.values());
    }
}
