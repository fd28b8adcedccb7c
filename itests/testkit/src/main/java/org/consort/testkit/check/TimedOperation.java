package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** An operation that has a position in the log, and the times of its call and its response. */
interface TimedOperation {
    long called();

    long returned();

    long index();

    /**
     * Checks real-time order: an operation must not be ordered before another operation that completed before it was
     * called.
     */
    static Optional<String> realTimeViolation(List<? extends TimedOperation> operations) {
        List<TimedOperation> byCall = new ArrayList<>(operations);
        byCall.sort(Comparator.comparingLong(TimedOperation::called));
        List<TimedOperation> byEnd = new ArrayList<>(operations);
        byEnd.sort(Comparator.comparingLong(TimedOperation::returned));
        int ended = 0;
        TimedOperation furthest = null;
        for (TimedOperation operation : byCall) {
            while (ended < byEnd.size() && byEnd.get(ended).returned() < operation.called()) {
                TimedOperation end = byEnd.get(ended++);
                furthest = furthest == null || end.index() > furthest.index() ? end : furthest;
            }
            if (furthest != null && furthest.index() > operation.index()) {
                return Optional.of(
                        operation + " was called after " + furthest + " had completed, but is ordered before it");
            }
        }
        return Optional.empty();
    }
}
