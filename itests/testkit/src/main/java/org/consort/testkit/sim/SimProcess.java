package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One process of a {@link ClusterSim}: its threads live, pause and die together. */
final class SimProcess {

    /** Whether the process runs, and what its address answers if not. */
    enum State {
        RUNNING,
        /** Its port refuses connections. */
        DEAD,
        /** Nothing answers: the machine is gone too. */
        SILENT
    }

    /** See {@link org.consort.host.base.runtime.Environment#suspendedGroups}. */
    final Map<String, List<?>> suspendedGroups = new LinkedHashMap<>();

    private final SimContext context;
    private final String name;
    private final List<SimThread> simThreads = new ArrayList<>();
    /** A group's use of a transport. */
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
        // A random origin, which differs from process to process as a real clock's does.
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

    /** Its name in addresses. */
    String host() {
        return host;
    }

    void changeHost(String next) {
        context.vacate(host);
        host = next;
        context.move(this);
    }

    /** The names of the transports whose ports are closed, while the others may be open. */
    Set<String> closedTransports() {
        return closedTransports;
    }

    boolean runs() {
        return state == State.RUNNING;
    }

    /** Whether its port is open. */
    boolean listens() {
        return runs() && listens;
    }

    /** Opens its port, or closes it. */
    void listen(boolean now) {
        listens = now;
        listeningSinceNanos = context.clock.nowNanos();
    }

    /** Whether its port was open all the time since then. */
    boolean hasListenedSince(long simNanos) {
        return listens && listeningSinceNanos <= simNanos;
    }

    /** True while its transport is about to close: not every peer may receive its goodbye. */
    boolean isClosingTransport() {
        return isClosingTransport;
    }

    /** Its transport is about to close, or has opened. */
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
        SimThread simThread = new SimThread(context.clock, burstEnd);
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

    /** Runs this at the k-th send from now on. */
    void atSend(long k, boolean before, Runnable action) {
        lastSend = sends + k;
        lastSendBefore = before;
        lastSendAction = ignored -> action.run();
    }

    /** Counts a send; runs what was planned for it. */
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

    /** From now on its port refuses, if it is dead. */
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
