package org.consort.quorum;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;
import org.consort.spi.Frame;
import org.consort.spi.protocol.GatedContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes this member's persistent Raft state (term, vote and log) to disk, and tracks how much of it is stable (§3.8).
 * With in-memory storage, everything counts as stable immediately. Nothing is stored before the first
 * {@link #checkpoint}, which stores the whole state.
 */
final class DurableState {

    /**
     * How long the write of a new commit position may be deferred, so that it can share a sync with other records. The
     * commit position is stored because it protects committed entries from being overwritten if other disks lose them.
     */
    private static final long COMMIT_DELAY_NANOS = 100_000_000L;

    /** A disk sync in progress, with the state that will be stable once the sync completes. */
    private static final class PendingSync {
        final long token;
        final long term;
        final long bytes;
        long position;

        PendingSync(long token, long term, long position, long bytes) {
            this.token = token;
            this.term = term;
            this.position = position;
            this.bytes = bytes;
        }
    }

    private final GatedContext host;
    private final boolean durable;
    private final Frame record = new Frame();
    private final Deque<PendingSync> due = new ArrayDeque<>();
    private long termStored = -1;
    private @Nullable MemberId voteStored;
    private long commitStored;
    private long commitDueNanos = Long.MAX_VALUE;
    private long termChanges;
    private long stableTermChanges = -1;
    private long last;
    private long stable = -1;
    private long bytes;
    private long stableBytes;
    private boolean begun;
    private boolean dirty;
    private String failureReason = "";

    DurableState(GatedContext host, boolean durable) {
        this.host = host;
        this.durable = durable;
    }

    /** The last stable position of the log; -1 if nothing is stable yet. */
    long stable() {
        return durable ? stable : Long.MAX_VALUE;
    }

    boolean isDurable() {
        return durable;
    }

    /** True if the last stored term and vote are stable. */
    boolean isTermStable() {
        return !durable || stableTermChanges == termChanges;
    }

    /** Returns true once the first checkpoint is stable. Until then, this member does not vote, lead or commit. */
    boolean isBegun() {
        return !durable || stable >= 0;
    }

    /**
     * Returns the number of bytes that are waiting to be written to disk. Returns 0 until the first snapshot is stable,
     * because the number is not known before then. During that time, the host throttles writes if the log gets long.
     */
    long waitingBytes() {
        return isBegun() ? bytes - stableBytes : 0;
    }

    /** Returns the reason why the disk is failing, or an empty string if the disk works. */
    String failureReason() {
        return failureReason;
    }

    void fails(String why) {
        failureReason = why;
    }

    /** Stores a record for an entry that was appended to the log. */
    void appended(long position, LogEntry entry) {
        if (begun) {
            record.clear().putByte(LogRecords.ENTRY).putLong(position);
            EntryCodec.write(record, entry, LogRecords.NOBODY);
            put();
            last = position;
        }
    }

    /** Stores a record that the log was truncated from this position on. */
    void truncated(long from) {
        if (begun) {
            record.clear().putByte(LogRecords.CUT).putLong(from);
            put();
            last = Math.min(last, from - 1);
            stable = Math.min(stable, last);
            for (PendingSync one : due) {
                one.position = Math.min(one.position, last);
            }
        }
    }

    /** Stores all records that a restart needs in order to continue from the currently delivered state. */
    void checkpoint(TermState term, RaftLog log, CommitDelivery delivery) {
        InvariantViolation.check(
                log.held() <= delivery.delivered(),
                "a checkpoint begins at %d, after the state at %d",
                log.held(),
                delivery.delivered());
        LogBase base = log.baseAfter(log.held());
        LogRecords.head(
                record.clear(),
                term,
                new LogRecords.Head(
                        base, log.numbersAt(base.position()), delivery.delivered(), delivery.lastIndex() + 1));
        put();
        boolean first = !begun;
        begun = true;
        for (long position = base.position() + 1; position <= log.last(); position++) {
            appended(position, log.at(position));
        }
        last = log.last();
        if (first) {
            stable = -1;
            remember(term);
        }
    }

    /**
     * Continues with the state that was recovered from disk. None of that state counts as stable until the next sync
     * has completed.
     */
    void resume(TermState term, long position) {
        begun = true;
        last = position;
        LogRecords.term(record.clear(), term);
        put();
        remember(term);
    }

    /** Starts to write all pending changes to disk. Called at the end of each burst. */
    void sync(TermState term, long committed, long nowNanos) {
        if (!begun) {
            return;
        }
        if (term.number() != termStored || !Optional.ofNullable(voteStored).equals(term.vote())) {
            InvariantViolation.check(
                    term.number() >= termStored, "term %d is stored after term %d", term.number(), termStored);
            InvariantViolation.check(term.number() > termStored || voteStored == null, "a second vote in one term");
            LogRecords.term(record.clear(), term);
            put();
            remember(term);
        }
        if (committed > commitStored && !dirty && nowNanos < commitDueNanos) {
            commitDueNanos = Math.min(commitDueNanos, nowNanos + COMMIT_DELAY_NANOS);
        } else if (committed > commitStored) {
            commitDueNanos = Long.MAX_VALUE;
            InvariantViolation.check(
                    committed <= last, "position %d is committed, but the records end at %d", committed, last);
            commitStored = committed;
            record.clear().putByte(LogRecords.COMMIT).putLong(committed);
            put();
        }
        if (dirty) {
            dirty = false;
            due.add(new PendingSync(host.durable().sync(), termChanges, last, bytes));
        }
    }

    /** Like {@link #sync}, but writes the commit position immediately instead of deferring it. */
    void flush(TermState term, long committed) {
        sync(term, committed, Long.MAX_VALUE);
    }

    long nextDeadlineNanos() {
        return commitDueNanos;
    }

    void stored(long token) {
        while (!due.isEmpty() && due.element().token <= token) {
            PendingSync done = due.remove();
            InvariantViolation.check(
                    done.position >= stable, "position %d is stable after position %d", done.position, stable);
            InvariantViolation.check(
                    done.position <= last, "position %d is stable, but the records end at %d", done.position, last);
            stable = done.position;
            stableTermChanges = done.term;
            stableBytes = done.bytes;
        }
    }

    private void remember(TermState term) {
        termStored = term.number();
        voteStored = term.vote().orElse(null);
        termChanges++;
    }

    private void put() {
        bytes += record.length();
        host.durable().store(record);
        dirty = true;
    }
}
