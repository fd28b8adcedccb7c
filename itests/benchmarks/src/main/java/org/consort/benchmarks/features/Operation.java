package org.consort.benchmarks.features;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** What the callers of a row repeat. */
@FunctionalInterface
interface Operation {

    /**
     * Executes the operation once, and waits for its result.
     *
     * @param caller the number of the calling thread, from 0
     * @param round how many operations this caller has executed before
     */
    void run(int caller, int round) throws Exception;

    /** Returns how many operations one execution counts as. */
    default int count() {
        return 1;
    }

    /** Returns an operation that counts as several, for a burst, or for a loop over very short operations. */
    static Operation countedAs(int count, Operation operation) {
        return new Operation() {
            @Override
            public void run(int caller, int round) throws Exception {
                operation.run(caller, round);
            }

            @Override
            public int count() {
                return count;
            }
        };
    }

    /** Returns an operation that starts this many asynchronous operations, and then waits for all of them. */
    static Operation burst(int count, Asynchronous operation) {
        return countedAs(count, (caller, round) -> {
            List<Future<?>> pending = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                pending.add(operation.start(caller, i));
            }
            // The last one first, so that the caller is woken only once if they complete in order.
            for (int i = count - 1; i >= 0; i--) {
                pending.get(i).get();
            }
        });
    }

    /** One operation of a burst. */
    @FunctionalInterface
    interface Asynchronous {
        Future<?> start(int caller, int position) throws Exception;
    }
}
