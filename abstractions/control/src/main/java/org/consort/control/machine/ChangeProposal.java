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
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * A change that the members vote on, in the form in which the log stores it. It carries everything that the decision
 * depends on, so members reach the same decision even without a handler for its type.
 *
 * @param token identifies the call at the member that submitted the change
 * @param deterministic whether all members must return the same result
 * @param ejects whether diverged members are ejected
 * @param limitMillis the time until the change expires
 * @param scope the type of the change and the resources that it touches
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

    void write(ByteWriter out) {
        out.putLong(token).putByte((deterministic ? DETERMINISTIC : 0) | (ejects ? EJECTS : 0));
        out.putInt(limitMillis).putText(type()).putList(new TreeSet<>(scope.resources()), ByteWriter::putText);
        write(out, target);
        write(out, rule);
        out.putRaw(argument);
    }

    /**
     * Reads a proposal. Its argument is a view of the input.
     *
     * @throws MalformedException if it is malformed
     */
    static ChangeProposal read(ByteReader in) {
        long token = in.getLong();
        int flags = in.getByte();
        int limitMillis = in.getInt(1, (int) Change.MAX_TIMEOUT.toMillis());
        String type = in.getText(NAME_BYTES);
        Set<String> resources = new LinkedHashSet<>(in.getList(RESOURCE_LIMIT, i -> i.getText(NAME_BYTES)));
        Target target = readTarget(in);
        CommitRule rule = readRule(in);
        ByteBuffer argument = in.getRestView();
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

    private static void write(ByteWriter out, Target target) {
        if (target instanceof Target.Named named) {
            out.putByte(1).putList(new TreeSet<>(named.names()), ByteWriter::putText);
        } else if (target instanceof Target.Where where) {
            out.putByte(2).putText(where.condition().toString());
        } else {
            out.putByte(0);
        }
    }

    private static Target readTarget(ByteReader in) {
        int kind = in.getByte();
        try {
            return switch (kind) {
                case 0 -> Target.all();
                case 1 -> named(in.getList(Target.NAME_COUNT_LIMIT, i -> i.getText(NAME_BYTES)));
                case 2 -> Target.where(in.getText(TEXT_BYTES));
                default -> throw new MalformedException("target of kind " + kind);
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static Target named(List<String> names) {
        return new Target.Named(new LinkedHashSet<>(names));
    }

    private static void write(ByteWriter out, CommitRule rule) {
        if (rule instanceof CommitRule.Named named) {
            out.putByte(3).putText(named.name());
        } else if (rule instanceof CommitRule.AtLeast atLeast) {
            out.putByte(2).putInt(atLeast.count());
        } else {
            out.putByte(rule instanceof CommitRule.Majority ? 1 : 0);
        }
    }

    private static CommitRule readRule(ByteReader in) {
        int kind = in.getByte();
        try {
            return switch (kind) {
                case 0 -> CommitRule.all();
                case 1 -> CommitRule.majority();
                case 2 -> CommitRule.atLeast(in.getInt(1, Integer.MAX_VALUE));
                case 3 -> CommitRule.named(in.getText(NAME_BYTES));
                default -> throw new MalformedException("rule of kind " + kind);
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }
}
