package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.control.Handler;
import org.consort.control.Result;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One target member of a change. It records the member's answer, or that the member left the view before it answered.
 */
final class TargetState {

    static final int ABSENT = -1;

    private final int ordinal;
    private final MemberId member;
    private Optional<ByteBuffer> answer = Optional.empty();
    private boolean lost;

    /** The decoded answer. */
    private Optional<Result> result = Optional.empty();

    /** Takes the ordinal of a member of the view, or {@link #ABSENT} for a name that no member has. */
    TargetState(int ordinal, MemberId member) {
        this.ordinal = ordinal;
        this.member = member;
        this.lost = ordinal == ABSENT;
    }

    int ordinal() {
        return ordinal;
    }

    MemberId member() {
        return member;
    }

    boolean isOpen() {
        return answer.isEmpty() && !lost;
    }

    /**
     * Records the member's answer. Only the first answer counts, and an answer is ignored if the member was lost
     * earlier in the log.
     */
    void answered(ByteBuffer bytes) {
        if (isOpen()) {
            answer = Optional.of(TargetAnswer.copy(bytes));
            result = Optional.of(TargetAnswer.read(member, bytes));
        }
    }

    void lost() {
        lost = isOpen() || lost;
    }

    Result result() {
        if (result.isPresent()) {
            return result.get();
        }
        return lost
                ? new Result(member, Result.Kind.LOST, Handler.EMPTY, "left the view before it answered")
                : new Result(member, Result.Kind.NO_ANSWER, Handler.EMPTY, "no answer before the decision");
    }

    void write(ByteWriter out) {
        out.putInt(ordinal).putText(member.name()).putLong(member.incarnation());
        out.putByte(answer.isPresent() ? 2 : lost ? 1 : 0);
        answer.ifPresent(out::putBytes);
    }

    static TargetState read(ByteReader in) {
        int ordinal = in.getInt(ABSENT, Integer.MAX_VALUE);
        TargetState target = new TargetState(ordinal, in.getId());
        int state = in.getByte();
        if (state == 2) {
            target.answered(in.getBytesView(Result.VALUE_LIMIT * 2));
        } else if (state == 1) {
            target.lost();
        }
        return target;
    }
}
