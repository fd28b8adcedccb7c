package org.consort.control;

import java.util.List;

/**
 * A custom commit rule that decides, from the results of all targets, whether a change is committed. Called on a worker
 * thread.
 */
@FunctionalInterface
public interface DecisionFunction {

    /**
     * Returns whether to commit the change. Called at several members; the first answer in the log decides.
     *
     * @param results the results of all targets, oldest member first; none is {@link Result.Kind#NO_ANSWER}
     */
    boolean commits(List<Result> results);
}
