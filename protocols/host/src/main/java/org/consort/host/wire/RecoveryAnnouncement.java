package org.consort.host.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.MemberCodec;
import org.consort.spi.protocol.RecoveredLog.EntryId;

/**
 * A process announces that it has its member's log from before a restart.
 *
 * @param sender the process as it is now
 * @param epochs that it serves
 * @param line of its log
 * @param timeline of its newest epoch
 * @param base where its log of that epoch begins; empty unless it can send a snapshot
 */
public record RecoveryAnnouncement(Member sender, List<Long> epochs, long line, long timeline, Optional<EntryId> base) {

    private static final int EPOCHS_LIMIT = 64;

    public RecoveryAnnouncement {
        epochs = List.copyOf(epochs);
    }

    /** The last of its epochs; 0 if it serves none. */
    public long newest() {
        return epochs.stream().mapToLong(epoch -> epoch).max().orElse(0);
    }

    public ByteWriter write(ByteWriter out) {
        ViewCodec.write(out, sender);
        out.putInt(epochs.size());
        epochs.forEach(out::putLong);
        out.putLong(line).putLong(timeline).putFlag(base.isPresent());
        base.ifPresent(entry -> out.putLong(entry.term()).putLong(entry.position()));
        return out;
    }

    /**
     * Reads one.
     *
     * @throws MalformedException if it is malformed
     */
    public static RecoveryAnnouncement read(ByteReader in) {
        Member sender = MemberCodec.read(in);
        int count = in.count(EPOCHS_LIMIT, Long.BYTES);

        List<Long> epochs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            epochs.add(in.getLong());
        }
        long line = in.getLong();
        long timeline = in.getLong();
        Optional<EntryId> base =
                in.getFlag() ? Optional.of(new EntryId(in.getCounter(), in.getCounter())) : Optional.empty();
        in.atEnd();
        return new RecoveryAnnouncement(sender, epochs, line, timeline, base);
    }
}
