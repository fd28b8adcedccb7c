package org.consort.host.base.wire;

import java.util.List;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.MemberCodec;

/**
 * The message with which a node describes its durable log to another node, so that their protocols can work together
 * although the nodes are not in the same view.
 *
 * @param sender the sending process, with its disk and its address on the transport that it runs on
 * @param copy the sender's group ID, its epoch, and the last entry that it has applied
 * @param termId the term ID of that entry; see {@link org.consort.host.kernel.log.Lineage#termIdAt}
 * @param protocols as in {@link JoinRequest}
 * @param abstractions as in {@link JoinRequest}
 * @param viewWithout the number of the sender's view if the receiver is not in it; otherwise 0
 * @param acceptedIndex the index in the receiver's last announcement; 0 if there was none
 * @param refusal why the sender does not work with the receiver
 */
public record LogAnnouncement(
        Member sender,
        StateCopy copy,
        long termId,
        Activity activity,
        List<String> protocols,
        List<String> abstractions,
        boolean wantsAnswer,
        long viewWithout,
        long acceptedIndex,
        Refusal refusal) {
    /**
     * A node's reason for refusing to work with another node's log.
     *
     * @param why an explanation for the operator
     */
    public record Refusal(Cause cause, String why) {
        public static final Refusal NONE = new Refusal(Cause.NONE, "");

        public boolean exists() {
            return cause != Cause.NONE;
        }
    }

    /** Why a node is refused. */
    public enum Cause {
        NONE,
        /** The node lacks a module, or its heap is too small. */
        UNFIT,
        /** The node's log has a different group ID, or a different history. */
        OTHER_LOG,
        /** Another live process has the node's name. */
        DUPLICATE
    }

    /** The current state of the sender's log and protocol. */
    public enum Activity {
        /** The sender's ordering protocol is not running. */
        PARKED,
        /** The sender takes part in the protocol, or will soon, but can't send a snapshot now. */
        BUSY,
        /** The sender is writing the first snapshot of a new log. */
        WRITING,
        /** The sender has failed to write the first snapshot of a new log. */
        FAILING,
        READY;

        public boolean isUnwritten() {
            return this == WRITING || this == FAILING;
        }
    }

    public ByteWriter write(ByteWriter out) {
        ViewCodec.write(out, sender);
        copy.write(out).putLong(termId).putByte(activity.ordinal());
        ViewCodec.texts(out, protocols);
        ViewCodec.texts(out, abstractions);
        return out.putFlag(wantsAnswer)
                .putLong(viewWithout)
                .putLong(acceptedIndex)
                .putByte(refusal.cause().ordinal())
                .putText(refusal.why());
    }

    public static LogAnnouncement read(ByteReader in) {
        LogAnnouncement read = new LogAnnouncement(
                MemberCodec.read(in),
                StateCopy.read(in),
                in.getLong(),
                in.getEnum(Activity.values()),
                ViewCodec.texts(in),
                ViewCodec.texts(in),
                in.getFlag(),
                in.getLong(),
                in.getLong(),
                new Refusal(in.getEnum(Cause.values()), in.getText()));
        in.atEnd();
        return read;
    }
}
