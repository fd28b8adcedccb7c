package org.consort.testkit.sim;

import org.consort.testkit.check.Event;

/** Generates the linearizable reads of one process in a {@link ProtocolSim}. */
final class SimReader {

    private final ProtocolSim sim;
    private final MinimalHost host;
    private final SeededRandom random;
    private long token;
    private int open;

    SimReader(ProtocolSim sim, MinimalHost host) {
        this.sim = sim;
        this.host = host;
        this.random = new SeededRandom(sim.schedule().seed() ^ host.id().hashCode());
    }

    /** Starts reading at random intervals, until the load ends. */
    void begin() {
        Schedule.Load load = sim.schedule().load();
        if (load.readGapMicros() == 0) {
            return;
        }
        long gap = random.between(0, 2 * load.readGapMicros()) * 1_000;
        if (sim.isUnderLoadAfter(gap)) {
            host.simThread().postAfter(gap, () -> {
                for (long reads = random.between(1, 3); reads > 0; reads--) {
                    read();
                }
                begin();
            });
        }
    }

    private void read() {
        if (!host.isMember()) {
            return;
        }
        long asked = ++token;
        open++;
        sim.history().add(new Event.ReadRequested(host.id(), asked));
        host.call("readIndex", () -> {
            if (!host.machine().readIndex(asked, host.now())) {
                open--;
                sim.history().add(new Event.ReadRejected(host.id(), asked));
            }
        });
    }

    /** Returns the number of reads that have not been granted yet. */
    int open() {
        return open;
    }

    void readable(long asked, long index) {
        open--;
        sim.history().add(new Event.Read(host.id(), asked, index));
        sim.trace(() -> host.id() + " may do read " + asked + " at " + index);
    }
}
