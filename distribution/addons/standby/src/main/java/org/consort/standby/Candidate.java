package org.consort.standby;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consort.PlainText;
import org.consort.commands.CommandLine;
import org.consort.commands.Endpoint;
import org.consort.standby.ServiceLease.State;

/** Competes for the lease on a service, and runs the daemon while it holds the lease. */
final class Candidate {

    private static final long PERIOD_MILLIS = 500;
    private static final long HANDOVER_PERIOD_MILLIS = 50;
    private static final long MIN_BACKOFF_MILLIS = 2000;
    private static final long MAX_BACKOFF_MILLIS = 60_000;

    /**
     * The time that is reserved for killing the daemon and releasing the lease before a stopping node's hand-over times
     * out.
     */
    private static final long RELEASE_MILLIS = 3000;

    private static final String LOST = "the lease could not be renewed";

    private final StandbySettings settings;
    private final Guard.Launcher guards;
    private final ServiceLease lease;
    private final String name;
    private final Semaphore wakeUp = new Semaphore(0);
    private final Set<String> signals = ConcurrentHashMap.newKeySet();
    private volatile boolean isLeaving;

    private String failure = "";
    private long backoffMillis;
    private long retryAtMillis;
    private String lastMessage = "";

    /**
     * Creates a candidate for running a standby service, after checking that the arguments are valid and that this
     * machine and the group are suitable.
     */
    Candidate(Endpoint node, CommandLine line) throws IOException, InterruptedException {
        settings = StandbySettings.of(line);
        if (line.has("--at") && !line.has("--name")) {
            throw new IllegalArgumentException("--at requires --name, because several candidates may share that node");
        }
        guards = Guard.Launcher.probe(settings);
        StandbyTable table = new StandbyTable(node, line.value("--group"));
        if (settings.fence().isPresent()) {
            table.requireDurability();
        }
        // Read the timeline now, so that an unsafe group is rejected at startup instead of at the first takeover.
        table.timeline();
        name = line.value("--name").orElse(table.nodeName());
        StandbySettings.checkName("candidate", name);
        lease = new ServiceLease(table, settings, name, Uptime::millis);
    }

    /**
     * Runs {@code consort standby SERVICE} until the JVM shuts down, and then hands the service over.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     * @throws IOException if this machine can't run the service, or the node does not answer at the start
     */
    static void run(Endpoint node, CommandLine line) throws IOException, InterruptedException {
        Candidate candidate = new Candidate(node, line);
        for (String signal : List.of("HUP", "USR1")) {
            Signals.handle(signal, () -> candidate.forward(signal));
        }
        Semaphore done = new Semaphore(0);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            candidate.leave();
            done.acquireUninterruptibly();
        }));
        try {
            candidate.compete();
        } finally {
            done.release();
        }
    }

    /** Makes {@link #compete} stop the daemon and return. May be called from any thread. */
    void leave() {
        isLeaving = true;
        wakeUp.release();
    }

    /**
     * Forwards a signal to the daemon if it runs at this candidate. If the daemon is still starting, the signal is
     * delivered once it has started. May be called from any thread.
     */
    void forward(String signal) {
        signals.add(signal);
        wakeUp.release();
    }

    void compete() throws IOException, InterruptedException {
        while (!isLeaving) {
            if (tryAcquire()) {
                hold();
            } else {
                pause(lease.moveTarget().equals(Optional.of(name)) ? HANDOVER_PERIOD_MILLIS : PERIOD_MILLIS);
            }
        }
        lease.withdraw();
    }

    private boolean tryAcquire() {
        boolean isReady = Uptime.millis() >= retryAtMillis;
        boolean isDrained = lease.nodeStopsAtMillis().isPresent();
        lease.report(isDrained ? State.DRAINED : isReady ? State.READY : State.FAILED, failure);
        // Drop pending signals while no daemon runs here, because the next daemon reads its configuration at startup
        // anyway.
        signals.clear();
        try {
            if (!isReady || isDrained) {
                lease.observe();
            } else if (lease.tryAcquire()) {
                return true;
            } else if (!lease.holder().isEmpty()) {
                log("standing by; the holder is " + lease.holder());
            }
        } catch (IOException e) {
            log("waiting for the group: " + e.getMessage());
        }
        return false;
    }

    /**
     * Runs one term as the holder of the lease: takes the service over, supervises the daemon, and gives up the lease.
     */
    private void hold() throws InterruptedException {
        boolean isGone = true;
        Optional<String> problem = Optional.empty();
        lease.report(State.STARTING, "");
        try {
            if (takeOver()) {
                Guard guard = guards.start(environment());
                try {
                    problem = supervise(guard);
                } finally {
                    isGone = guard.close();
                    log(isGone ? "stopped" : "the guard has not confirmed the stop, so the lease must expire");
                }
            }
        } catch (IOException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        if (!lease.isHeld()) {
            log(LOST);
        } else if (problem.isPresent()) {
            failure = problem.get();
            backoffMillis = nextBackoffMillis(backoffMillis);
            retryAtMillis = Uptime.millis() + backoffMillis;
            log(failure + "; leaving the service to others for " + backoffMillis / 1000 + " s");
        }
        lease.end(isGone);
    }

    static long nextBackoffMillis(long lastMillis) {
        return Math.min(MAX_BACKOFF_MILLIS, Math.max(MIN_BACKOFF_MILLIS, 2 * lastMillis));
    }

    /** Makes sure that all earlier holders have stopped. Returns true if the daemon may start. */
    private boolean takeOver() throws IOException, InterruptedException {
        while (lease.mustWait()) {
            log("waiting for 15 s, because the group may not know of an earlier holder");
            if (!renewAfter(PERIOD_MILLIS) || isAskedToStop()) {
                return false;
            }
        }
        if (settings.fence().isPresent() && lease.unfenced().isPresent()) {
            String previous = lease.unfenced().get();
            // Validate the name before it is passed to the fence command. This process may run as root, and must not
            // trust the data in the group.
            StandbySettings.checkName("previous holder", previous);
            log("fencing " + previous);
            Map<String, String> environment = new HashMap<>(environment());
            environment.put("CONSORT_PREVIOUS", previous);
            if (!lease.isHeld() || !fence(settings.fence().get(), environment)) {
                return false;
            }
        }
        lease.activate();
        return lease.isHeld() && !isAskedToStop();
    }

    private boolean fence(String command, Map<String, String> environment) throws IOException, InterruptedException {
        try (ShellCommand fence = new ShellCommand(command, environment, settings.startTimeoutMillis())) {
            while (fence.isPending()) {
                if (!renewAfter(PERIOD_MILLIS) || isAskedToStop()) {
                    return false;
                }
            }
            if (!fence.hasSucceeded()) {
                throw new IOException("the fence " + fence.result());
            }
            return true;
        }
    }

    /** Runs the daemon until the term must end. Returns the reason if the term ends because of a failure. */
    private Optional<String> supervise(Guard guard) throws IOException, InterruptedException {
        log("starting " + settings.program().get(0) + " with token " + lease.token());
        long startedMillis = Uptime.millis();
        try (HealthCheck check = new HealthCheck(settings, environment())) {
            do {
                Optional<String> problem = guard.extend(lease.deadlineMillis());
                if (problem.isEmpty()) {
                    problem = poll(check, guard);
                }
                if (problem.isPresent() || isAskedToStop()) {
                    stop(guard);
                    return problem;
                } else if (check.hasPassed()) {
                    lease.report(State.ACTIVE, "");
                    forwardSignals(guard);
                    if (Uptime.millis() - startedMillis > MAX_BACKOFF_MILLIS) {
                        backoffMillis = 0;
                    }
                }
            } while (renewAfter(PERIOD_MILLIS));
        }
        return Optional.empty();
    }

    /**
     * Polls the health check. If the check cannot be started, this is returned as a problem instead of thrown, so that
     * the daemon is stopped gracefully instead of being killed.
     */
    private static Optional<String> poll(HealthCheck check, Guard guard) {
        try {
            return check.poll(guard.hasCarrier());
        } catch (IOException e) {
            return Optional.of("the check can't run: " + e.getMessage());
        }
    }

    private void forwardSignals(Guard guard) throws IOException {
        for (String signal : signals) {
            signals.remove(signal);
            log("passing SIG" + signal + " to the daemon");
            guard.signal(signal);
            lastMessage = "";
        }
    }

    /** Sends SIGTERM to the daemon and gives it time to exit, while continuing to renew the lease. */
    private void stop(Guard guard) throws IOException, InterruptedException {
        if (guard.hasStopped()) {
            return;
        }
        String cause = lease.nodeStopsAtMillis().isPresent() ? ", because the node is stopping" : "";
        log("stopping" + lease.moveTarget().map(to -> ", to move to " + to).orElse(cause));
        lease.report(State.STOPPING, "");
        guard.terminate();
        long killAtMillis = Uptime.millis() + settings.stopTimeoutMillis();
        while (renewAfter(HANDOVER_PERIOD_MILLIS)) {
            // Ignore the result, because a problem with the address is no reason to kill a daemon that is shutting
            // down.
            guard.extend(lease.deadlineMillis());
            if (guard.hasStopped()) {
                return;
            } else if (Uptime.millis() >= killAtMillis) {
                log("killing the daemon, because it has not exited within --stop-timeout");
                return;
            } else if (Uptime.millis() >= lease.nodeStopsAtMillis().orElse(Long.MAX_VALUE) - RELEASE_MILLIS) {
                log("killing the daemon, because the node waits no longer: raise its consort.handover.timeout.ms");
                return;
            }
        }
    }

    /** Pauses, and then tries to renew the lease. Returns true if the lease is still held. */
    private boolean renewAfter(long millis) throws InterruptedException {
        pause(millis);
        try {
            lease.renew();
        } catch (IOException e) {
            // The lease's deadline is unchanged, so the lease is held until then.
            log("cannot renew the lease: " + e.getMessage());
        }
        return lease.isHeld();
    }

    private boolean isAskedToStop() {
        return isLeaving
                || lease.moveTarget().isPresent()
                || lease.nodeStopsAtMillis().isPresent();
    }

    private void pause(long millis) throws InterruptedException {
        wakeUp.tryAcquire(millis, TimeUnit.MILLISECONDS);
    }

    private Map<String, String> environment() {
        return Map.of(
                "CONSORT_SERVICE", settings.service(),
                "CONSORT_CANDIDATE", name,
                "CONSORT_TOKEN", Long.toString(lease.token()));
    }

    private void log(String message) {
        if (!message.equals(lastMessage)) {
            lastMessage = message;
            System.err.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + settings.service() + " at " + name
                    + ": " + PlainText.line(message));
        }
    }
}
