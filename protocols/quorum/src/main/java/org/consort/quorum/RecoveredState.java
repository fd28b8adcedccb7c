package org.consort.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.EpochStart;

/**
 * Collects the records that an earlier process has written to disk, and replays them to restore the Raft state after a
 * restart.
 */
final class RecoveredState {

    private record Held(Slab slab, int offset, int length) {}

    private final List<Held> records = new ArrayList<>();

    /** Adds a record, and retains its slab. */
    void add(Slab slab, int offset, int length) {
        records.add(new Held(slab.retain(), offset, length));
    }

    /** Returns the first head record, which defines where the log begins, or empty if nothing was recovered. */
    Optional<LogRecords.Head> head(EpochStart epochStart) {
        if (records.isEmpty()) {
            return Optional.empty();
        }
        ByteReader in = reader(records.get(0));
        in.check(in.getByte() == LogRecords.HEAD, "the records don't begin with a head");
        LogRecords.readTerm(in, new TermState(true));
        LogRecords.Head head = LogRecords.readHead(in, epochStart.view());
        in.check(head.nextIndex() == epochStart.nextIndex(), "the head belongs to another snapshot");
        return Optional.of(head);
    }

    /**
     * Replays all records into a log that starts at the base of the first head record. Returns a position up to which
     * the log is known to be committed.
     */
    long replay(RaftLog log, TermState term, View like) {
        long committed = 0;
        for (Held held : records) {
            ByteReader in = reader(held);
            switch (in.getByte()) {
                case LogRecords.HEAD -> {
                    LogRecords.readTerm(in, term);
                    LogBase base = LogRecords.readHead(in, like).base();
                    in.check(base.position() <= log.last(), "a gap in the records");
                    log.truncate(Math.max(base.position(), log.base().position()) + 1);
                }
                case LogRecords.TERM -> LogRecords.readTerm(in, term);
                case LogRecords.ENTRY -> entry(in.getCounter(), in, log, like);
                case LogRecords.REPLACED -> in.check(in.getCounter() <= log.last(), "the snapshot is too old");
                case LogRecords.KEPT -> {
                    if (in.getCounter() == log.last() + 1 && in.getCounter() == log.lastTerm()) {
                        entry(log.last() + 1, in, log, like);
                    }
                }
                case LogRecords.CUT -> {
                    log.truncate(in.getCounter());
                    committed = Math.min(committed, log.last());
                }
                case LogRecords.COMMIT -> committed = in.getCounter();
                default -> throw new MalformedException("unknown record kind");
            }
        }
        term.advanceTo(log.lastTerm());
        return Math.min(committed, log.last());
    }

    private static void entry(long position, ByteReader in, RaftLog log, View like) {
        int kind = in.getByte();
        long of = in.getCounter();
        if (position <= log.base().position()) {
            return;
        }
        in.check(position == log.last() + 1, "a gap in the entries");
        log.append(of, AppendEntries.at(EntryCodec.read(kind, in, like), log.nextIndex()));
    }

    /** Removes all records, and releases their slabs. */
    void release() {
        records.forEach(held -> held.slab().release());
        records.clear();
    }

    private static ByteReader reader(Held held) {
        return new ByteReader(held.slab(), held.offset(), held.length());
    }
}
