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

/** Encodes values of the API in entries and snapshots. Readers throw {@link MalformedException}. */
final class ValueCodec {

    private static final int PROPERTY_COUNT = 1 << 10;
    private static final int PROPERTY_BYTES = 1 << 16;

    private ValueCodec() {}

    static void member(RequestWriter out, MemberId id) {
        out.text(id.name()).i64(id.incarnation());
    }

    static MemberId member(RequestReader in) {
        try {
            return new MemberId(in.text(ChangeProposal.NAME_BYTES), in.i64());
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    /** A member of a view, without its addresses. */
    static void viewMember(RequestWriter out, Member member) {
        out.i32(member.ordinal());
        member(out, member.id());
        out.each(
                new TreeMap<>(member.properties()).entrySet(),
                (o, e) -> o.text(e.getKey()).text(e.getValue()));
    }

    static Member viewMember(RequestReader in) {
        int ordinal = in.i32(0, Integer.MAX_VALUE);
        MemberId id = member(in);
        Map<String, String> properties = new TreeMap<>();
        int count = in.i32(0, PROPERTY_COUNT);
        for (int i = 0; i < count; i++) {
            properties.put(in.text(PROPERTY_BYTES), in.text(PROPERTY_BYTES));
        }
        return new Member(ordinal, id, Map.of(), properties);
    }

    static void execution(RequestWriter out, ChangeExecution execution) {
        out.text(execution.type())
                .i64(execution.receipt().epoch())
                .i64(execution.receipt().index());
        member(out, execution.origin());
        out.bytes(execution.argument());
    }

    static ChangeExecution execution(RequestReader in) {
        String type = in.text(ChangeProposal.NAME_BYTES);
        Receipt receipt = new Receipt(in.i64(), in.i64());
        MemberId origin = member(in);
        return new ChangeExecution(type, ByteBuffer.wrap(in.array(Limits.ENTRY_BYTES)), receipt, origin);
    }

    static void result(RequestWriter out, Result result) {
        member(out, result.member());
        out.u8(result.kind().ordinal()).bytes(result.value()).text(result.reason());
    }

    static Result result(RequestReader in) {
        MemberId member = member(in);
        Result.Kind kind = Result.Kind.values()[ordinal(in, Result.Kind.values().length)];
        ByteBuffer value = ByteBuffer.wrap(in.array(Result.VALUE_LIMIT));
        return new Result(member, kind, value, in.text(8 * Result.VALUE_LIMIT));
    }

    static void decision(RequestWriter out, Decision decision) {
        out.i64(decision.receipt().epoch()).i64(decision.receipt().index()).i64(decision.decidedAt());
        out.u8(decision.outcome().ordinal()).each(decision.results(), ValueCodec::result);
    }

    static Decision decision(RequestReader in) {
        Receipt receipt = new Receipt(in.i64(), in.i64());
        long decidedAt = in.i64();
        return new Decision(receipt, decidedAt, outcome(in), in.each(Limits.TARGETS, ValueCodec::result));
    }

    static void link(RequestWriter out, HashChain.Link link) {
        HashChain.Facts facts = link.facts();
        out.i64(link.number()).i64(facts.receipt().epoch()).i64(facts.receipt().index());
        out.i64(facts.decidedAt()).text(facts.type());
        member(out, facts.origin());
        out.u8(facts.outcome().ordinal()).rest(ByteBuffer.wrap(link.hash()));
    }

    static HashChain.Link link(RequestReader in) {
        long number = in.i64();
        Receipt receipt = new Receipt(in.i64(), in.i64());
        long decidedAt = in.i64();
        String type = in.text(ChangeProposal.NAME_BYTES);
        MemberId origin = member(in);
        HashChain.Facts facts = new HashChain.Facts(receipt, decidedAt, type, origin, outcome(in));
        return new HashChain.Link(number, facts, hash(in));
    }

    static byte[] hash(RequestReader in) {
        byte[] hash = new byte[HashChain.HASH_BYTES];
        for (int i = 0; i < hash.length; i++) {
            hash[i] = (byte) in.u8();
        }
        return hash;
    }

    private static Decision.Outcome outcome(RequestReader in) {
        return Decision.Outcome.values()[ordinal(in, Decision.Outcome.values().length)];
    }

    private static int ordinal(RequestReader in, int bound) {
        int ordinal = in.u8();
        if (ordinal >= bound) {
            throw new MalformedException("constant " + ordinal + " of " + bound);
        }
        return ordinal;
    }
}
