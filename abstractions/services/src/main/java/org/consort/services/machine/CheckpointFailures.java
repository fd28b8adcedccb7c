package org.consort.services.machine;

import java.util.Map;
import java.util.TreeMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Tracks the failed attempts to checkpoint a service since its last successful checkpoint. This is replicated state,
 * accessed only on the group's thread.
 *
 * <p>Without checkpoints, the logged operations would fill the memory of all members. But refusing all calls would also
 * block the calls that read the state or make it smaller. Each method therefore gets its own allowance of bytes for as
 * long as checkpoints fail.
 */
final class CheckpointFailures {

    private static final long MIN_ALLOWANCE_BYTES = 16 << 20;

    private final Map<String, Long> usedBytes = new TreeMap<>();
    private int count;
    private String reason = "";

    /** Returns the number of failed attempts since the count was last reset. */
    int count() {
        return count;
    }

    /** Returns the reason why the last checkpoint failed, or an empty string if it succeeded. */
    String reason() {
        return reason;
    }

    void add(String why) {
        count = Math.min(count, Integer.MAX_VALUE - 1) + 1;
        reason = why;
    }

    /** Resets the failure count, so that all replicas try again. Called when the set of replicas has changed. */
    void retry() {
        count = 0;
    }

    /**
     * Resets the failure count and the call allowances of the service's methods. Called when a user asks for a
     * checkpoint.
     */
    void renew() {
        count = 0;
        usedBytes.clear();
    }

    void clear() {
        renew();
        reason = "";
    }

    /** Charges the cost of a call to its method's allowance. Returns false if the allowance is used up. */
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
