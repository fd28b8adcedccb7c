package org.consort.services.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a service's most recent calls that had an ID, so that a repeated call is not executed again. The IDs are
 * replicated state, but the results are local. A member obtains results from its replication algorithm, from its
 * sponsor when it joins, and from the log when a call is repeated. Accessed only on the group's thread.
 */
final class CallIds {

    static final int LIMIT = 1 << 15;
    private static final int RESULT_BYTES_LIMIT = 16 << 20;
    private static final int WAITING_LIMIT = 16;

    /** The first call that was made with a given call ID. Retries with that ID receive this call's result. */
    static final class Call {
        final String id;
        final long index;
        final int checksum;

        byte @Nullable [] result;

        /** True if another member asked for the result before this member had it. */
        boolean isWanted;

        /** The callers at this member that have repeated the call and are waiting for its result. */
        final List<PendingCall> waiting = new ArrayList<>();

        private Call(String id, long index, int checksum) {
            this.id = id;
            this.index = index;
            this.checksum = checksum;
        }
    }

    private final Map<String, Call> byId = new LinkedHashMap<>();
    private final Map<Long, Call> byIndex = new HashMap<>();
    private final Deque<Call> withResult = new ArrayDeque<>();
    private final Consumer<PendingCall> giveUp;
    private long resultBytes;

    /**
     * Creates an empty table.
     *
     * @param giveUp notifies a waiting caller that the result is unknown
     */
    CallIds(Consumer<PendingCall> giveUp) {
        this.giveUp = giveUp;
    }

    static int checksum(ByteBuffer request) {
        CRC32C checksum = new CRC32C();
        checksum.update(request);
        return (int) checksum.getValue();
    }

    Optional<Call> byId(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    Optional<Call> byIndex(long index) {
        return byIndex.isEmpty() ? Optional.empty() : Optional.ofNullable(byIndex.get(index));
    }

    void add(String id, long index, int checksum) {
        Call call = new Call(id, index, checksum);
        byId.put(id, call);
        byIndex.put(index, call);
        if (byId.size() > LIMIT) {
            Iterator<Call> all = byId.values().iterator();
            Call oldest = all.next();
            all.remove();
            byIndex.remove(oldest.index);
            giveUp(oldest);
        }
    }

    /** Forgets a call that has had no effect, so that a repetition is executed. */
    void remove(long index) {
        Optional.ofNullable(byIndex.remove(index)).ifPresent(call -> byId.remove(call.id));
    }

    /**
     * Adds a caller that waits for the result of a repeated call. Only the most recent callers are kept, because a
     * caller may stop waiting without notice.
     */
    void await(Call call, PendingCall caller) {
        call.waiting.add(caller);
        if (call.waiting.size() > WAITING_LIMIT) {
            giveUp.accept(call.waiting.remove(0));
        }
    }

    void keep(Call call, byte[] result) {
        call.result = result;
        withResult.add(call);
        resultBytes += result.length;
        while (resultBytes > RESULT_BYTES_LIMIT || withResult.size() > LIMIT) {
            Call oldest = withResult.remove();
            resultBytes -= requireNonNull(oldest.result).length;
            oldest.result = null;
        }
    }

    /**
     * Returns the results that this member has, keyed by the log index of their call. The arrays are never modified.
     */
    Map<Long, byte[]> results() {
        Map<Long, byte[]> results = new TreeMap<>();
        withResult.forEach(call -> results.put(call.index, requireNonNull(call.result)));
        return results;
    }

    void giveUp(Call call) {
        call.waiting.forEach(giveUp);
        call.waiting.clear();
    }

    void giveUpAll() {
        byId.values().forEach(this::giveUp);
    }

    void write(ByteWriter out) {
        out.putList(
                byId.entrySet(),
                (to, entry) -> to.putText(entry.getKey())
                        .putLong(entry.getValue().index)
                        .putInt(entry.getValue().checksum));
    }

    void read(ByteReader in) {
        for (int left = in.count(LIMIT, 1); left > 0; left--) {
            add(in.getText(Limits.NAME_BYTES), in.getLong(), in.getInt());
        }
    }
}
