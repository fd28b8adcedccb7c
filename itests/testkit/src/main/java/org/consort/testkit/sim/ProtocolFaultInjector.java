package org.consort.testkit.sim;

import java.util.function.Consumer;

/** Injects faults into a {@link ProtocolSim}. */
final class ProtocolFaultInjector {

    private final ProtocolSim sim;
    private final SimProcesses processes;
    private boolean over;

    ProtocolFaultInjector(ProtocolSim sim, SimProcesses processes) {
        this.sim = sim;
        this.processes = processes;
    }

    void inject(Fault fault) {
        if (fault instanceof Fault.Crash f) {
            crash(f);
        } else if (fault instanceof Fault.CrashAtSend f) {
            with(f.who(), host -> host.crashAtSend(f.sends(), f.before()));
        } else if (fault instanceof Fault.Pause f) {
            with(f.who(), host -> host.simThread().pause(f.millis() * VirtualClock.MILLI));
        } else if (fault instanceof Fault.Slow f) {
            with(f.who(), host -> host.simThread().slow(f.burstMicros() * 1_000));
            later(f.millis(), () -> with(f.who(), host -> host.simThread().slow(0)));
        } else if (fault instanceof Fault.FalseSuspicion f) {
            with(f.who(), host -> with(f.whom(), t -> host.detector().force(t.id(), f.millis() * VirtualClock.MILLI)));
        } else if (fault instanceof Fault.FalseEvidence f) {
            with(f.who(), host -> with(f.whom(), t -> host.detector().evidence(t.id())));
        } else if (fault instanceof Fault.ClockJump f) {
            with(f.who(), host -> host.jumpClock(f.millis() * VirtualClock.MILLI));
        } else if (fault instanceof Fault.Join f) {
            processes.join(f.who());
        } else if (fault instanceof Fault.Leave f) {
            with(f.who(), processes::leave);
        } else {
            injectNetworkFault(fault);
        }
    }

    /** Ends every fault. */
    void stop() {
        over = true;
        processes.endFaults();
        sim.network().healAll();
        processes.hosts().forEach(host -> {
            host.simThread().restoreSpeed();
            host.crashAtSend(Long.MAX_VALUE / 2, true);
            host.detector().clearForcedSuspicions();
        });
    }

    private void injectNetworkFault(Fault fault) {
        SimNetwork network = sim.network();
        if (fault instanceof Fault.Cut f) {
            cut(f.from(), f.to(), f.millis());
        } else if (fault instanceof Fault.Split f) {
            for (MinimalHost one : processes.hosts()) {
                for (MinimalHost two : processes.hosts()) {
                    if (f.side().contains(one.id().name())
                            != f.side().contains(two.id().name())) {
                        cut(one.id().name(), two.id().name(), f.millis());
                    }
                }
            }
        } else if (fault instanceof Fault.Break f) {
            network.forPath(f.from(), f.to()).forEach(link -> link.breakLink("broken on purpose"));
        } else if (fault instanceof Fault.Full f) {
            network.forPath(f.from(), f.to()).forEach(link -> link.capacity(f.room()));
            later(f.millis(), () -> network.forPath(f.from(), f.to()).forEach(link -> link.capacity(1 << 20)));
        }
    }

    private void cut(String from, String to, long millis) {
        sim.network().cut(from, to);
        later(millis, () -> sim.network().heal(from, to));
    }

    private void crash(Fault.Crash f) {
        with(f.who(), host -> {
            processes.crash(host, f.evident());
            if (f.restartMillis() >= 0) {
                sim.clock().after(f.restartMillis() * VirtualClock.MILLI, () -> processes.join(f.who()));
            }
        });
    }

    private void with(String name, Consumer<MinimalHost> action) {
        processes.host(name).ifPresent(action);
    }

    private void later(long millis, Runnable end) {
        sim.clock().after(millis * VirtualClock.MILLI, () -> {
            if (!over) {
                end.run();
            }
        });
    }
}
