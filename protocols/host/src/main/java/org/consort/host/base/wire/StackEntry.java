package org.consort.host.base.wire;

import org.consort.ProtocolStack;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** The log entries with which members agree on another stack. */
public sealed interface StackEntry {

    /** Longest reason of a member that refuses. */
    int WHY_LIMIT = 1 << 10;

    ByteWriter write(ByteWriter out);

    /**
     * A member asks for another stack.
     *
     * @param token chosen at random by the member that asks, which recognises the answer by it
     * @param again whether it is for the current stack once more: a member needs a new epoch to update the protocol's
     *     bundle
     */
    record Proposal(long token, ProtocolStack stack, boolean again) implements StackEntry {

        /** For another stack than the current one. */
        public Proposal(long token, ProtocolStack stack) {
            this(token, stack, false);
        }

        @Override
        public ByteWriter write(ByteWriter out) {
            return out.putByte(again ? 3 : 1)
                    .putLong(token)
                    .putText(stack.protocol())
                    .putText(stack.transport())
                    .putTexts(stack.settings());
        }
    }

    /**
     * A member's answer.
     *
     * @param token of the proposal
     * @param view number of the view in which it holds
     * @param agrees whether the member can run that stack
     * @param why it can't; empty if it can
     */
    record Answer(long token, long view, boolean agrees, String why) implements StackEntry {
        @Override
        public ByteWriter write(ByteWriter out) {
            String said = why.length() > WHY_LIMIT ? why.substring(0, WHY_LIMIT) : why;
            return out.putByte(2)
                    .putLong(token)
                    .putLong(view)
                    .putByte(agrees ? 1 : 0)
                    .putText(said);
        }
    }

    /**
     * Where the member can be dialled on the proposed transport: it is open there.
     *
     * @param token of the proposal
     */
    record Endpoint(long token, String address) implements StackEntry {
        @Override
        public ByteWriter write(ByteWriter out) {
            return out.putByte(4).putLong(token).putText(address);
        }
    }

    static StackEntry read(ByteReader in) {
        int kind = in.getByte();
        long token = in.getLong();
        StackEntry entry = switch (kind) {
            case 1 -> new Proposal(token, new ProtocolStack(in.getText(), in.getText(), in.getTexts()), false);
            case 3 -> new Proposal(token, new ProtocolStack(in.getText(), in.getText(), in.getTexts()), true);
            case 2 -> new Answer(token, in.getLong(), in.getByte() != 0, in.getText());
            case 4 -> new Endpoint(token, in.getText());
            default -> throw new MalformedException("a stack entry of unknown kind " + kind);
        };
        in.atEnd();
        return entry;
    }
}
