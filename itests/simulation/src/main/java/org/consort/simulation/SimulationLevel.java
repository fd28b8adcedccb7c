package org.consort.simulation;

import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;

/** How much of a node is real in a run. */
interface SimulationLevel {

    /** Runs a schedule; a run that fails is traced. */
    SimResult run(Schedule schedule);

    /** Runs a schedule once and keeps this many lines of the trace. */
    SimResult trace(Schedule schedule, int lines);

    /** Machines of a protocol over the simulator's minimal host. */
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

    /** Whole nodes: host, protocols, models. */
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
