package org.consort.models;

import java.util.concurrent.atomic.LongAdder;

/** The counters that every model has. They count at this node, across all incarnations of its member. Any thread. */
public class ModelCounters {

    /** Requests that were refused. */
    public final LongAdder refused = new LongAdder();

    /** Entries and messages that could not be decoded. */
    public final LongAdder malformed = new LongAdder();

    /** Creates counters at zero. */
    public ModelCounters() {}
}
