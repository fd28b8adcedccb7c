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

    /** The maximum number of member names in a frame, which is enough for the members of two views and the voters. */
    int MEMBER_LIMIT = 3 * 255;

    /**
     * Returns the random number that identifies one forced change. The member that coordinates the change chooses it.
     */
    long token();

    ByteWriter write(ByteWriter out);

    /**
     * A request from the member that coordinates a forced change. It asks the receiver how much of the log it holds,
     * and whether it could run the given stack.
     *
     * @param hasStopped whether submissions are waiting at the sender while nothing is being ordered
     */
    record Ask(long token, long timeline, boolean hasStopped, ProtocolStack stack) implements ForceFrame {
        @Override
        public ByteWriter write(ByteWriter out) {
            return writeStack(out.putByte(1).putLong(token).putLong(timeline).putByte(hasStopped ? 1 : 0), stack);
        }
    }

    /**
     * A member's answer to an {@code Ask}, which describes its copy of the log.
     *
     * @param lastIndex the index of the last entry in the member's log, whether applied or not
     * @param termId the term ID of the last entry that the member has applied; see {@link LogAnnouncement#termId}
     * @param hasStopped as in {@link Ask}
     * @param isLogUnread whether the protocol can't read the member's log, which may therefore have more entries than
     *     the copy shows
     * @param refusal why the member can't run the stack; empty if it can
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
         * Returns the copy to use when this offer is ranked against the other offers. An unreadable log has no tail to
         * compare, so it ranks last if a readable log contains all entries that this member has applied.
         */
        public StateCopy rankAmong(Collection<Offer> all) {
            return isLogUnread && all.stream().anyMatch(this::isIncludedIn)
                    ? new StateCopy(copy.kind(), copy.isDurable(), copy.timeline(), copy.epoch(), 0)
                    : copy;
        }

        /**
         * Returns true if the other offer's log contains all entries that this member has applied. If the terms differ,
         * only the other member's applied entries count, because the tail of a log from an earlier term may have
         * different entries.
         */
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
     * The instruction to the member with the longest log to end the epoch with the entries that it holds, and to
     * continue the group.
     *
     * @param compared the names of the nodes whose offers were compared with that log. Only these nodes give up their
     *     logs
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
     * The outcome of a forced change, as reported by the member that was chosen to continue.
     *
     * @param timeline the new timeline; 0 if the change was refused
     * @param epoch the new epoch
     * @param index the index of the last entry of the previous epoch
     * @param members the names of the group's previous members and voters, as far as the chosen member knows them
     * @param why the reason why the change was refused; empty if it was made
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
