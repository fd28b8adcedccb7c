package org.consort.testkit.sim;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consort.testkit.check.History;

/**
 * The result of a run.
 *
 * @param violation a description of the violation, or empty if the run passed
 * @param history the recorded events
 * @param events the number of steps that the simulator executed
 * @param virtualNanos the duration of the run in virtual time
 * @param trace the last lines of the trace; empty if tracing was disabled
 */
public record SimResult(
        Schedule schedule,
        Optional<String> violation,
        History history,
        long events,
        long virtualNanos,
        List<String> trace) {

    /**
     * Throws if the run failed, with the information that is needed to reproduce it.
     *
     * @param replay the command that runs this schedule again
     * @throws AssertionError if the run failed
     */
    public void orThrow(String replay) {
        if (violation.isPresent()) {
            throw new AssertionError(violation.get() + "\n  seed " + schedule.seed() + ", replay: " + replay
                    + "\n  schedule: " + schedule + "\n  last events:\n    " + String.join("\n    ", trace));
        }
    }

    /**
     * Runs without a trace. After a violation, runs again with a trace of this many lines, and checks that the
     * violation is the same.
     */
    static SimResult withTraceOnFailure(int lines, Function<Trace, SimResult> run) {
        SimResult result = run.apply(Trace.none());
        if (result.violation().isEmpty()) {
            return result;
        }
        SimResult again = run.apply(Trace.last(lines));
        return again.violation().equals(result.violation())
                ? again
                : new SimResult(
                        again.schedule(),
                        Optional.of("not deterministic: first " + result.violation() + ", then " + again.violation()),
                        again.history(),
                        again.events(),
                        again.virtualNanos(),
                        again.trace());
    }
}
