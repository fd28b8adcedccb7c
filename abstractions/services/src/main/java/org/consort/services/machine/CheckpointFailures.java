package org.consort.services.machine;

import java.util.Map;
import java.util.TreeMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The checkpoints of a service that have failed since its last checkpoint. Replicated state; group's thread.
 *
 * <p>Without checkpoints, the operations would fill the memory of all members. But refusing all calls would also refuse
 * the calls that read the state or make it smaller. So each method gets its own allowance.
 */
final class CheckpointFailures {

    private static final long MIN_ALLOWANCE_BYTES = 16 << 20;

    private final Map<String, Long> usedBytes = new TreeMap<>();
    private int count;
    private String reason = "";

    /** The number of failures since the replicas began to try. */
    int count() {
        return count;
    }

    /** Why the last checkpoint has failed; empty if it has succeeded. */
    String reason() {
        return reason;
    }

    void add(String why) {
        count = Math.min(count, Integer.MAX_VALUE - 1) + 1;
        reason = why;
    }

    /** The replicas have changed, so all replicas try again. */
    void retry() {
        count = 0;
    }

    /** A user has asked for a checkpoint: all replicas try again, and all methods get a new allowance. */
    void renew() {
        count = 0;
        usedBytes.clear();
    }

    void clear() {
        renew();
        reason = "";
    }

    /** Takes the cost of a call from its method's allowance. Returns false if the allowance is used up. */
    boolean admit(String method, long costBytes, long stateBytes) {
        if (usedBytes.getOrDefault(method, 0L) >= Math.max(MIN_ALLOWANCE_BYTES, stateBytes / 16)) {
            return false;
        }
        usedBytes.merge(method, costBytes, Long::sum);
        return true;
    }

    void save(ByteWriter out) {
        out.putInt(count).putText(reason);
        out.putList(
                usedBytes.entrySet(), (to, each) -> to.putText(each.getKey()).putLong(each.getValue()));
    }

    void restore(ByteReader in) {
        count = in.getInt(0, Integer.MAX_VALUE);
        reason = in.getText();
        for (int left = in.count(Integer.MAX_VALUE, Long.BYTES); left > 0; left--) {
            usedBytes.put(in.getText(), in.getLong());
        }
    }
}
