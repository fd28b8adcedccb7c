package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.control.ChangeExecution;
import org.consort.control.Decision;
import org.consort.control.Result;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Encodes values of the API in entries and snapshots. Readers throw {@link MalformedException}. */
final class ValueCodec {

    private static final int PROPERTY_COUNT = 1 << 10;
    private static final int PROPERTY_BYTES = 1 << 16;

    private ValueCodec() {}

    /** Writes a member of a view, without its addresses. */
    static void viewMember(ByteWriter out, Member member) {
        out.putInt(member.ordinal());
        out.putId(member.id());
        out.putTexts(member.properties());
    }

    static Member viewMember(ByteReader in) {
        int ordinal = in.getInt(0, Integer.MAX_VALUE);
        MemberId id = in.getId();
        Map<String, String> properties = new TreeMap<>();
        int count = in.getInt(0, PROPERTY_COUNT);
        for (int i = 0; i < count; i++) {
            properties.put(in.getText(PROPERTY_BYTES), in.getText(PROPERTY_BYTES));
        }
        return new Member(ordinal, id, Map.of(), properties);
    }

    static void execution(ByteWriter out, ChangeExecution execution) {
        out.putText(execution.type())
                .putLong(execution.receipt().epoch())
                .putLong(execution.receipt().index());
        out.putId(execution.origin());
        out.putBytes(execution.argument());
    }

    static ChangeExecution execution(ByteReader in) {
        String type = in.getText(ChangeProposal.NAME_BYTES);
        Receipt receipt = new Receipt(in.getLong(), in.getLong());
        MemberId origin = in.getId();
        return new ChangeExecution(type, ByteBuffer.wrap(in.getBytes(Limits.ENTRY_BYTES)), receipt, origin);
    }

    static void result(ByteWriter out, Result result) {
        out.putId(result.member());
        out.putByte(result.kind().ordinal()).putBytes(result.value()).putText(result.reason());
    }

    static Result result(ByteReader in) {
        MemberId member = in.getId();
        Result.Kind kind = in.getEnum(Result.Kind.values());
        ByteBuffer value = ByteBuffer.wrap(in.getBytes(Result.VALUE_LIMIT));
        return new Result(member, kind, value, in.getText(8 * Result.VALUE_LIMIT));
    }

    static void decision(ByteWriter out, Decision decision) {
        out.putLong(decision.receipt().epoch())
                .putLong(decision.receipt().index())
                .putLong(decision.decidedAt());
        out.putByte(decision.status().ordinal()).putList(decision.results(), ValueCodec::result);
    }

    static Decision decision(ByteReader in) {
        Receipt receipt = new Receipt(in.getLong(), in.getLong());
        long decidedAt = in.getLong();
        return new Decision(
                receipt,
                decidedAt,
                in.getEnum(Decision.Status.values()),
                in.getList(Limits.TARGETS, ValueCodec::result));
    }

    static void link(ByteWriter out, HashChain.Link link) {
        HashChain.Facts facts = link.facts();
        out.putLong(link.number())
                .putLong(facts.receipt().epoch())
                .putLong(facts.receipt().index());
        out.putLong(facts.decidedAt()).putText(facts.type());
        out.putId(facts.origin());
        out.putByte(facts.status().ordinal()).putRaw(link.hash());
    }

    static HashChain.Link link(ByteReader in) {
        long number = in.getLong();
        Receipt receipt = new Receipt(in.getLong(), in.getLong());
        long decidedAt = in.getLong();
        String type = in.getText(ChangeProposal.NAME_BYTES);
        MemberId origin = in.getId();
        HashChain.Facts facts =
                new HashChain.Facts(receipt, decidedAt, type, origin, in.getEnum(Decision.Status.values()));
        return new HashChain.Link(number, facts, hash(in));
    }

    static byte[] hash(ByteReader in) {
        return in.getRaw(HashChain.HASH_BYTES);
    }
}
