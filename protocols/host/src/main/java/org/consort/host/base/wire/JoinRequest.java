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
 * @param joiner the requesting node; its ordinal is not assigned yet
 * @param address the node's address on the transport over which it sends the request. {@code joiner} has the address on
 *     the node's own main transport
 * @param protocols the node's installed protocols, each in the text form of {@link ModuleVersion}
 * @param abstractions the node's models and its host, in the same form
 * @param copy the node's copy of the group's state
 * @param others the names of the nodes that may have the group's state, as far as the node remembers. Only its own name
 *     if it is certain that it was never in the group; empty if it does not remember
 * @param round the round number from the receiver's last response; 0 if there was none
 * @param position the log position of the node's retained state, from which it can continue if it receives the later
 *     entries
 * @param firstLog the durable log that the node has agreed to create, but has not created yet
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

    /** The wire format version of the join frames. */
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
