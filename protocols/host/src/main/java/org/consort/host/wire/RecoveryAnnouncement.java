package org.consort.host.wire;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * A process announces that it has its member's log from before a restart.
 *
 * @param who the process as it is now
 * @param epochs that it serves
 */
public record RecoveryAnnouncement(Member who, List<Long> epochs) {

    private static final int EPOCHS_LIMIT = 64;

    /** Copies the list. */
    public RecoveryAnnouncement {
        epochs = List.copyOf(epochs);
    }

    /** The last of its epochs; 0 if it serves none. */
    public long newest() {
        return epochs.stream().mapToLong(epoch -> epoch).max().orElse(0);
    }

    /** Writes it. */
    public ByteWriter write(ByteWriter out) {
        ViewCodec.write(out, who);
        out.putInt(epochs.size());
        epochs.forEach(out::putLong);
        return out;
    }

    /**
     * Reads one.
     *
     * @throws MalformedException if it is malformed
     */
    public static RecoveryAnnouncement read(ByteReader in) {
        Member who = ViewCodec.readMember(in);
        int count = in.count(EPOCHS_LIMIT, Long.BYTES);
        if (count > EPOCHS_LIMIT) {
            throw new MalformedException("a recovery announcement with " + count + " epochs");
        }
        List<Long> epochs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            epochs.add(in.getLong());
        }
        in.atEnd();
        return new RecoveryAnnouncement(who, epochs);
    }
}
