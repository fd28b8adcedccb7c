package org.consort.memory;

import java.util.List;
import java.util.Optional;

/** What a session publishes as one log entry: its writes, and possibly an atomic operation after them. For {@link Memory#publish}. */
public final class ReleasedWrites {

    /** The outcome. */
    public enum Fate {
        /** Not known yet. */
        OPEN,
        /** This member's replica contains it. */
        APPLIED,
        /** It is not in the log and never will be, or it was refused: the session keeps its writes. */
        RETURNED,
        /** It may be in the log, or may still get there: the session does not publish it again. */
        UNKNOWN
    }

    private final WriteSet writes;
    private final Optional<AtomicOperation> atomic;
    private volatile Fate fate = Fate.OPEN;

    ReleasedWrites(WriteSet writes, Optional<AtomicOperation> atomic) {
        this.writes = writes;
        this.atomic = atomic;
    }

    /** What was written, in the order of regions and offsets. */
    public List<WrittenRange> runs() {
        return writes.runs();
    }

    /** The atomic operation after the writes. */
    public Optional<AtomicOperation> atomic() {
        return atomic;
    }

    /** For the model: sets the outcome, once. If the entry was applied, this is called on the group's thread before the next entry is applied. */
    public void settle(Fate known) {
        fate = known;
    }

    /** The outcome, as far as this member knows it. */
    public Fate fate() {
        return fate;
    }

    WriteSet writes() {
        return writes;
    }
}
