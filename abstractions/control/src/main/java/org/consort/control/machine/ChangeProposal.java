package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consort.MemberId;
import org.consort.control.Change;
import org.consort.control.CommitRule;
import org.consort.control.Condition;
import org.consort.control.Target;

/**
 * A change to vote on, as the log contains it. It carries everything that its decision depends on, so members reach the same
 * decision even without a handler for its type.
 *
 * @param token identifies the call at its submitter
 * @param deterministic whether all results must be the same
 * @param ejects whether diverged members are ejected
 * @param limitMillis time until it expires
 * @param scope what it touches
 */
record ChangeProposal(
        long token,
        boolean deterministic,
        boolean ejects,
        int limitMillis,
        ChangeScope scope,
        Target target,
        CommitRule rule,
        ByteBuffer argument) {

    static final int RESOURCE_LIMIT = 16;
    static final int NAME_BYTES = 4 * MemberId.NAME_LIMIT;
    private static final int TEXT_BYTES = 4 * Condition.TEXT_LIMIT;
    private static final int DETERMINISTIC = 1;
    private static final int EJECTS = 2;

    String type() {
        return scope.type();
    }

    void write(RequestWriter out) {
        out.i64(token).u8((deterministic ? DETERMINISTIC : 0) | (ejects ? EJECTS : 0));
        out.i32(limitMillis).text(type()).each(new TreeSet<>(scope.resources()), RequestWriter::text);
        write(out, target);
        write(out, rule);
        out.rest(argument);
    }

    /**
     * Reads a proposal. Its argument is a view of the input.
     *
     * @throws MalformedException if it is malformed
     */
    static ChangeProposal read(RequestReader in) {
        long token = in.i64();
        int flags = in.u8();
        int limitMillis = in.i32(1, (int) Change.LONGEST.toMillis());
        String type = in.text(NAME_BYTES);
        Set<String> resources = new LinkedHashSet<>(in.each(RESOURCE_LIMIT, i -> i.text(NAME_BYTES)));
        Target target = readTarget(in);
        CommitRule rule = readRule(in);
        ByteBuffer argument = in.rest();
        if (argument.remaining() > Change.ARGUMENT_LIMIT) {
            throw new MalformedException("argument of " + argument.remaining() + " bytes");
        }
        return new ChangeProposal(
                token,
                (flags & DETERMINISTIC) != 0,
                (flags & EJECTS) != 0,
                limitMillis,
                new ChangeScope(type, resources),
                target,
                rule,
                argument);
    }

    private static void write(RequestWriter out, Target target) {
        if (target instanceof Target.Named named) {
            out.u8(1).each(new TreeSet<>(named.names()), RequestWriter::text);
        } else if (target instanceof Target.Where where) {
            out.u8(2).text(where.condition().toString());
        } else {
            out.u8(0);
        }
    }

    private static Target readTarget(RequestReader in) {
        int kind = in.u8();
        try {
            return switch (kind) {
                case 0 -> Target.all();
                case 1 -> named(in.each(Target.NAME_COUNT_LIMIT, i -> i.text(NAME_BYTES)));
                case 2 -> Target.where(in.text(TEXT_BYTES));
                default -> throw new MalformedException("target of kind " + kind);
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static Target named(List<String> names) {
        return new Target.Named(new LinkedHashSet<>(names));
    }

    private static void write(RequestWriter out, CommitRule rule) {
        if (rule instanceof CommitRule.Named named) {
            out.u8(3).text(named.name());
        } else if (rule instanceof CommitRule.AtLeast atLeast) {
            out.u8(2).i32(atLeast.count());
        } else {
            out.u8(rule instanceof CommitRule.Majority ? 1 : 0);
        }
    }

    private static CommitRule readRule(RequestReader in) {
        int kind = in.u8();
        try {
            return switch (kind) {
                case 0 -> CommitRule.all();
                case 1 -> CommitRule.majority();
                case 2 -> CommitRule.atLeast(in.i32(1, Integer.MAX_VALUE));
                case 3 -> CommitRule.named(in.text(NAME_BYTES));
                default -> throw new MalformedException("rule of kind " + kind);
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }
}
