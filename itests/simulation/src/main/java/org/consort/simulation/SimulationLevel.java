package org.consort.simulation;

import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;

/** Determines how much of a node runs as real code in a simulation: only the protocol, or the whole node. */
interface SimulationLevel {

    /** Runs a schedule. If the run fails, the result includes a trace. */
    SimResult run(Schedule schedule);

    /** Runs a schedule once and keeps this many lines of the trace. */
    SimResult trace(Schedule schedule, int lines);

    /** Runs only the protocol instances, on the simulator's minimal host instead of in complete nodes. */
    record Bare(TestedProtocol protocol) implements SimulationLevel {
        @Override
        public SimResult run(Schedule schedule) {
            return ProtocolSim.run(protocol, schedule);
        }

        @Override
        public SimResult trace(Schedule schedule, int lines) {
            return ProtocolSim.runOnce(protocol, schedule, Trace.last(lines));
        }
    }

    /** Runs whole nodes, with the real host, protocols and models. */
    record Whole(ClusterSim.Plan plan) implements SimulationLevel {
        @Override
        public SimResult run(Schedule schedule) {
            return ClusterSim.run(plan, schedule);
        }

        @Override
        public SimResult trace(Schedule schedule, int lines) {
            return ClusterSim.runOnce(plan, schedule, Trace.last(lines));
        }
    }
}
