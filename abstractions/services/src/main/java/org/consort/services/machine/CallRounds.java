package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Keeps a member's asynchronous calls of one service in order while it repeats them (go-back-N). Once a call is refused
 * as busy, so are the later calls of the same <em>round</em>. {@link CallRetries} then sends them all again, in the
 * next round. This is replicated state, accessed only on the group's thread.
 */
final class CallRounds {

    /** The round of a call that is not ordered with respect to other calls. */
    static final long NONE = 0;

    private final Map<MemberId, Long> refused = new TreeMap<>();

    boolean isRefused(MemberId caller, long round) {
        return round != NONE && !refused.isEmpty() && refused.getOrDefault(caller, NONE) == round;
    }

    void refuse(MemberId caller, long round) {
        if (round != NONE) {
            refused.put(caller, round);
        }
    }

    void retain(List<MemberId> present) {
        refused.keySet().retainAll(present);
    }

    void save(ByteWriter out) {
        out.putList(refused.entrySet(), (to, each) -> to.putId(each.getKey()).putLong(each.getValue()));
    }

    void restore(ByteReader in) {
        for (int left = in.count(Integer.MAX_VALUE, Long.BYTES); left > 0; left--) {
            refused.put(in.getId(), in.getLong());
        }
    }
}
