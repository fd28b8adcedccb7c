package org.consort.host.base.wire;

import java.util.Collection;
import java.util.List;
import org.consort.ProtocolStack;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The frames that members exchange when an operator forces another stack on a group whose protocol can't order
 * anything.
 */
public sealed interface ForceFrame {

    /** The largest number of member names: those of two views, and the voters. */
    int MEMBER_LIMIT = 3 * 255;

    /** A random number, chosen by the member that asks. */
    long token();

    ByteWriter write(ByteWriter out);

    /**
     * From the member that was told to force the change: what do you hold, and could you run this stack?
     *
     * @param hasStopped whether submissions wait there, and nothing is ordered
     */
    record Ask(long token, long timeline, boolean hasStopped, ProtocolStack stack) implements ForceFrame {
        @Override
        public ByteWriter write(ByteWriter out) {
            return writeStack(out.putByte(1).putLong(token).putLong(timeline).putByte(hasStopped ? 1 : 0), stack);
        }
    }

    /**
     * A member's answer.
     *
     * @param lastIndex the last entry of its log, applied or not
     * @param termId of the last entry that it has applied; see {@link LogAnnouncement#termId}
     * @param hasStopped as in {@link Ask}
     * @param isLogUnread whether its log may have more entries than the copy, which the protocol can't read
     * @param refusal why it can't run the stack; empty if it can
     */
    record Offer(
            long token,
            StateCopy copy,
            long lastIndex,
            long termId,
            boolean hasStopped,
            boolean isLogUnread,
            String refusal)
            implements ForceFrame {

        /**
         * The copy by which this offer ranks. An unread log has no tail to compare, so it comes last if a readable one
         * has all that it has applied.
         */
        public StateCopy rankAmong(Collection<Offer> all) {
            return isLogUnread && all.stream().anyMatch(this::isIncludedIn)
                    ? new StateCopy(copy.kind(), copy.isDurable(), copy.timeline(), copy.epoch(), 0)
                    : copy;
        }

        /** The tail of a log from an earlier term may have other entries. */
        private boolean isIncludedIn(Offer other) {
            return !other.isLogUnread
                    && other.copy.epoch() == copy.epoch()
                    && (other.termId == termId ? other.lastIndex : other.copy.index()) >= copy.index();
        }

        @Override
        public ByteWriter write(ByteWriter out) {
            return copy.write(out.putByte(2).putLong(token))
                    .putLong(lastIndex)
                    .putLong(termId)
                    .putFlag(hasStopped)
                    .putFlag(isLogUnread)
                    .putText(refusal);
        }
    }

    /**
     * To the member with the longest log: end the epoch with what you hold, and continue.
     *
     * @param compared names of the nodes whose offers were compared with that log. Only they give theirs up
     */
    record Go(
            long token,
            long timeline,
            boolean evenIfOrdering,
            boolean isAutomatic,
            List<String> compared,
            ProtocolStack stack)
            implements ForceFrame {
        public Go {
            compared = List.copyOf(compared);
        }

        @Override
        public ByteWriter write(ByteWriter out) {
            out.putByte(3)
                    .putLong(token)
                    .putLong(timeline)
                    .putByte(evenIfOrdering ? 1 : 0)
                    .putByte(isAutomatic ? 1 : 0);
            ViewCodec.texts(out, compared);
            return writeStack(out, stack);
        }
    }

    /**
     * The outcome of the forced change.
     *
     * @param timeline the new one; 0 if nothing was done
     * @param epoch the one that began
     * @param index the last entry of the one before
     * @param members names of the members and voters that the group had, as far as the one that continues knows
     * @param why nothing was done; empty if it was
     */
    record Done(long token, long timeline, long epoch, long index, List<String> members, String why)
            implements ForceFrame {

        public Done {
            members = List.copyOf(members);
        }

        @Override
        public ByteWriter write(ByteWriter out) {
            out.putByte(4).putLong(token).putLong(timeline).putLong(epoch).putLong(index);
            ViewCodec.texts(out, members);
            return out.putText(why);
        }
    }

    private static ByteWriter writeStack(ByteWriter out, ProtocolStack stack) {
        return out.putText(stack.protocol()).putText(stack.transport()).putTexts(stack.settings());
    }

    static ForceFrame read(ByteReader in) {
        int kind = in.getByte();
        long token = in.getLong();
        ForceFrame frame = switch (kind) {
            case 1 -> new Ask(token, in.getLong(), in.getFlag(), readStack(in));
            case 2 ->
                new Offer(
                        token,
                        StateCopy.read(in),
                        in.getLong(),
                        in.getLong(),
                        in.getFlag(),
                        in.getFlag(),
                        in.getText());
            case 3 -> new Go(token, in.getLong(), in.getFlag(), in.getFlag(), readNames(in), readStack(in));
            case 4 -> new Done(token, in.getLong(), in.getLong(), in.getLong(), readNames(in), in.getText());
            default -> throw new MalformedException("a force frame of unknown kind " + kind);
        };
        in.atEnd();
        return frame;
    }

    private static ProtocolStack readStack(ByteReader in) {
        return new ProtocolStack(in.getText(), in.getText(), in.getTexts());
    }

    private static List<String> readNames(ByteReader in) {
        List<String> names = ViewCodec.texts(in);
        in.check(names.size() <= MEMBER_LIMIT, "too many members");
        return names;
    }
}
