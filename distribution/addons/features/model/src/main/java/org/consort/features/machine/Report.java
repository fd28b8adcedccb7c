package org.consort.features.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The result of a task, as a member reports it.
 *
 * @param primaries the result of {@link org.consort.spi.feature.FeatureRuntime#prepare}; 0 for other operations
 * @param problem why the task failed; empty if it succeeded
 */
record Report(Task task, int primaries, String problem) {

    /**
     * The maximum length of a problem. It is limited because the history keeps a problem for each member of each
     * deployment.
     */
    private static final int PROBLEM_CHARS = 2000;

    Report {
        problem = problem.length() > PROBLEM_CHARS ? problem.substring(0, PROBLEM_CHARS - 4) + " ..." : problem;
    }

    boolean failed() {
        return !problem.isEmpty();
    }

    void write(ByteWriter out) {
        out.putByte(task.operation().ordinal()).putLong(task.round()).putLong(task.revision());
        out.putInt(primaries).putText(problem);
    }

    static Report read(ByteReader in) {
        Task task = new Task(Entries.constant(in, Task.Operation.values()), in.getCounter(), in.getLong());
        return new Report(task, in.getInt(), in.getText());
    }
}
