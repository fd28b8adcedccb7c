package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;

/**
 * The position in a durable log at which the records of one epoch's protocol instance begin. For the first instance of
 * a log, the snapshot gives this position. The records of each later instance are preceded by two records: an empty
 * marker record, which no protocol may store itself, and the encoded boundary.
 *
 * @param lastIndex the last entry of the group's log before the instance's records
 */
public record EpochBoundary(long epoch, long lastIndex, ProtocolStack stack, View view) {

    public static EpochBoundary of(GroupSnapshot.Head snapshot) {
        return new EpochBoundary(snapshot.epoch(), snapshot.lastIndex(), snapshot.stack(), snapshot.view());
    }

    /** Returns a boundary at the position that the given state has reached. */
    public static EpochBoundary of(GroupState state) {
        return new EpochBoundary(state.epoch(), state.lastIndex(), state.namedStack(), state.view());
    }

    /**
     * Returns true if the records of this epoch can be appended to the log of the given previous epoch. That is not so
     * after a forced change, which has a new timeline because its state does not follow from that log.
     */
    boolean continues(EpochBoundary previous) {
        return epoch == previous.epoch + 1
                && view.timeline() == previous.view.timeline()
                && stack.protocol().equals(previous.stack.protocol());
    }

    /** Returns the exception for a log whose previous epoch does not deliver all entries up to this boundary. */
    public MalformedException notReached(long deliveredIndex) {
        return new MalformedException(
                "epoch " + (epoch - 1) + " ends at index " + lastIndex + ", but its records end at " + deliveredIndex);
    }

    Frame toRecord() {
        ByteWriter out = new ByteWriter().putLong(epoch).putLong(lastIndex);
        out.putText(stack.protocol()).putText(stack.transport()).putTexts(stack.settings());
        ViewCodec.write(out, view);
        return new Frame().putCopy(ByteBuffer.wrap(out.toBytes()));
    }

    static EpochBoundary read(ByteReader in) {
        EpochBoundary boundary = new EpochBoundary(
                in.getCounter(),
                in.getCounter(),
                new ProtocolStack(in.getText(), in.getText(), in.getTexts()),
                ViewCodec.readView(in));
        in.atEnd();
        return boundary;
    }
}
