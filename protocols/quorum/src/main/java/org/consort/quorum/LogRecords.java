package org.consort.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.MemberCodec;

/** The records of a member's log on disk: each begins with its kind. */
final class LogRecords {

    /** The whole state at the start of a generation; the entries after the base follow. */
    static final int HEAD = 1;
    /** Term and vote. */
    static final int TERM = 2;
    /** An entry and its position. */
    static final int ENTRY = 3;
    /** The log is truncated from a position on. */
    static final int CUT = 4;

    /** The log is committed up to a position. It may be committed further. */
    static final int COMMIT = 5;

    /** A snapshot replaces a log that was delivered up to a position. */
    static final int REPLACED = 6;

    /** An entry of that log, with its position and the term before it. It stays if it follows the snapshot (§5.1). */
    static final int KEPT = 7;

    /** An ordinal that no member has: with it, blocks are written completely, whatever their origin. */
    static final int NOBODY = -1;

    /**
     * The content of a {@link #HEAD} record.
     *
     * @param numbers the last number of each origin up to the base
     * @param delivered the position up to which the state in the snapshot goes
     * @param nextIndex the index of the group's log after it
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
