package org.consort.host.base.wire;

import java.util.List;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.MemberCodec;

/**
 * A node's request to be admitted to the group.
 *
 * @param joiner the node that asks; its ordinal means nothing yet
 * @param address where it can be reached over the transport on which it asks. {@code joiner} has the address on its own
 *     main transport
 * @param protocols the protocols it has, each as {@link ModuleVersion} writes it
 * @param abstractions its models and its host, in the same way
 * @param copy what it has of the group's state
 * @param others names of the nodes that may have the group's state, as far as it remembers. Only its own if it knows
 *     that it was in no group; none if it does not remember
 * @param round the number in the last response of the node that is asked; 0 if there was none
 * @param position of the state from which it can continue if it receives the entries after it
 * @param firstLog the log that it has agreed to begin, and has not begun
 */
public record JoinRequest(
        Member joiner,
        String address,
        List<String> protocols,
        List<String> abstractions,
        StateCopy copy,
        List<String> others,
        long round,

        LogPosition position,
        FirstLog firstLog) {

    /** The version of these frames. */
    public static final int VERSION = 7;

    public JoinRequest {
        protocols = List.copyOf(protocols);
        abstractions = List.copyOf(abstractions);
        others = List.copyOf(others);
    }

    public ByteWriter write(ByteWriter out) {
        out.putByte(VERSION);
        ViewCodec.write(out, joiner);
        out.putText(address);
        ViewCodec.texts(out, protocols);
        ViewCodec.texts(out, abstractions);
        ViewCodec.texts(copy.write(out), others);
        return firstLog.write(position.write(out.putLong(round)));
    }

    public static JoinRequest read(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new MalformedException(
                    "a join request of version " + version + "; this node uses version " + VERSION);
        }
        JoinRequest request = new JoinRequest(
                MemberCodec.read(in),
                in.getText(),
                ViewCodec.texts(in),
                ViewCodec.texts(in),
                StateCopy.read(in),
                ViewCodec.texts(in),
                in.getLong(),
                LogPosition.read(in),
                FirstLog.read(in));
        in.check(!request.copy.isMember(), "a join request of a member");
        in.atEnd();
        return request;
    }
}
