package org.consort.host.base.wire;

import org.consort.ProtocolStack;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** The log entries with which members agree on another stack. */
public sealed interface StackEntry {

    /** The maximum length of the reason in a refusal, in characters. */
    int WHY_LIMIT = 1 << 10;

    ByteWriter write(ByteWriter out);

    /**
     * A member's proposal to change the stack.
     *
     * @param token a random number that the proposer chooses, and by which it recognises the answers
     * @param again whether the current stack is proposed again, because a member needs a new epoch to update the
     *     protocol's bundle
     */
    record Proposal(long token, ProtocolStack stack, boolean again) implements StackEntry {

        /** Creates a proposal for a stack that differs from the current one. */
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
     * A member's vote on a proposal.
     *
     * @param token the token of the proposal
     * @param view the number of the view for which the vote is valid
     * @param agrees whether the member can run the proposed stack
     * @param why the reason why the member can't run it; empty if it can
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
     * Announces that a member has opened the proposed transport, and at which address it can be dialled there.
     *
     * @param token the token of the proposal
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
