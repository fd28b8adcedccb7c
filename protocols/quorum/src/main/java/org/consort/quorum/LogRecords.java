package org.consort.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.MemberCodec;

/** Encodes and decodes the records of a member's log on disk. Each record begins with one byte for its kind. */
final class LogRecords {

    /**
     * The record that begins a checkpoint. It contains the term, the vote and the log base, and is followed by the
     * entries after that base.
     */
    static final int HEAD = 1;
    /** A record with the current term and vote. */
    static final int TERM = 2;
    /** A record with a log entry and its position. */
    static final int ENTRY = 3;
    /** A record stating that the log was truncated from a position on. */
    static final int CUT = 4;

    /** A record stating that the log is committed at least up to a position. */
    static final int COMMIT = 5;

    /** A record stating that a received snapshot replaces a log that had been delivered up to a position. */
    static final int REPLACED = 6;

    /**
     * A record with an entry of the replaced log, its position, and the term of the preceding entry. On recovery, the
     * entry is kept only if it continues the snapshot (§5.1).
     */
    static final int KEPT = 7;

    /**
     * An ordinal that no member has. Passing it as the receiver makes the codec write every block in full, whatever its
     * origin.
     */
    static final int NOBODY = -1;

    /**
     * The content of a {@link #HEAD} record.
     *
     * @param numbers the last sequence number of each origin up to the base
     * @param delivered the last position that the state in the snapshot includes
     * @param nextIndex the next index of the group's log after the delivered position
     */
    record Head(LogBase base, SequenceNumbers numbers, long delivered, long nextIndex) {}

    private LogRecords() {}

    static void head(Frame record, TermState term, Head head) {
        record.putByte(HEAD);
        writeTerm(record, term);
        LogBase base = head.base();
        record.putLong(base.position()).putLong(base.term()).putLong(base.nextIndex());
        View view = base.view();
        record.putLong(view.number()).putLong(view.index()).putInt(view.nextOrdinal());
        MemberCodec.write(record, view.members());
        base.config().write(record);
        head.numbers().write(record);
        record.putLong(head.delivered()).putLong(head.nextIndex());
    }

    static Head readHead(ByteReader in, View like) {
        long position = in.getCounter();
        long term = in.getCounter();
        long nextIndex = in.getCounter();
        long number = in.getCounter();
        long index = in.getCounter();
        int nextOrdinal = in.getOrdinal();
        View view = new View(
                like.timeline(),
                number,
                index,
                like.policy(),
                like.quorumOf(),
                nextOrdinal,
                MemberCodec.readAll(in, VoterConfiguration.VOTER_LIMIT));
        VoterConfiguration config = VoterConfiguration.read(in);
        SequenceNumbers numbers = SequenceNumbers.read(in);
        return new Head(
                new LogBase(position, term, nextIndex, view, config), numbers, in.getCounter(), in.getCounter());
    }

    static void term(Frame record, TermState term) {
        record.putByte(TERM);
        writeTerm(record, term);
    }

    private static void writeTerm(Frame record, TermState term) {
        record.putLong(term.number()).putByte(term.vote().isPresent() ? 1 : 0);
        term.vote().ifPresent(vote -> record.putId(vote));
    }

    static void readTerm(ByteReader in, TermState into) {
        long number = in.getCounter();
        into.restore(number, in.getFlag() ? java.util.Optional.of(in.getId()) : java.util.Optional.empty());
    }

    /** See {@link org.consort.spi.protocol.DurableProtocol#snapshotRecord}. */
    static byte[] ofSnapshot(RaftLog log, long delivered) {
        LogBase base = log.baseAfter(delivered);
        Frame record = new Frame();
        head(record, new TermState(true), new Head(base, log.numbersAt(delivered), delivered, base.nextIndex()));
        return bytes(record);
    }

    /** See {@link org.consort.spi.protocol.DurableProtocol#recordsToKeep}. */
    static List<byte[]> toKeep(TermState term, RaftLog log, long delivered) {
        Frame record = new Frame();
        term(record, term);
        List<byte[]> records = new ArrayList<>(List.of(bytes(record)));
        records.add(bytes(record.clear().putByte(REPLACED).putLong(delivered)));
        for (long position = delivered + 1; position <= log.last(); position++) {
            record.clear().putByte(KEPT).putLong(position).putLong(log.termAt(position - 1));
            EntryCodec.write(record, log.at(position), NOBODY);
            records.add(bytes(record));
        }
        return records;
    }

    private static byte[] bytes(Frame record) {
        byte[] bytes = new byte[record.length()];
        record.writeTo(ByteBuffer.wrap(bytes));
        return bytes;
    }
}
