package org.consort.models;

import java.util.concurrent.atomic.LongAdder;

/**
 * The counters that every model has. They are local to this node, and keep counting across all of its incarnations.
 * Thread-safe.
 */
public class ModelCounters {

    /** Requests that were refused. */
    public final LongAdder refused = new LongAdder();

    /** Entries and messages that could not be decoded. */
    public final LongAdder malformed = new LongAdder();

    /** Creates counters at zero. */
    public ModelCounters() {}
}
