package org.consort.benchmarks.features;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Closes resources in the reverse order of their registration. Any thread may register a resource. */
final class CleanUp {

    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    void add(AutoCloseable resource) {
        resources.push(resource);
    }

    void run() {
        for (AutoCloseable next = resources.poll(); next != null; next = resources.poll()) {
            try {
                next.close();
            } catch (Exception e) {
                // Continue, because the measurements are complete, and the other resources must still be closed.
                System.err.println("a clean-up failed: " + e);
            }
        }
    }
}
