package org.consort.services.replication;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the most recent calls from members that have a replica. Such a member normally answers its own callers. If
 * its object is withdrawn first, as in an update, the other replicas answer the callers from this record. The calls are
 * replicated state, but the results are local. Recording a call or a result allocates no memory.
 */
final class RecentCalls {

    static final int CALLS = 256;

    /** The maximum size of a result that is kept, so that all results together take at most 4 MiB. */
    private static final int RESULT_BYTES = 16 << 10;

    private final MemberId self;
    private final long[] calls = new long[CALLS];
    private final @Nullable MemberId[] origins = new MemberId[CALLS];
    private final long[] executed = new long[CALLS];
    private final @Nullable ByteBuffer[] results = new ByteBuffer[CALLS];
    private int nextCall;
    private int nextResult;
    private long lastExecuted;

    /** The log index of this member's last call that was evicted to make room for a later call. */
    private long lastForgotten;

    RecentCalls(MemberId self) {
        this.self = self;
    }

    void ordered(long call, MemberId origin) {
        if (self.equals(origins[nextCall])) {
            lastForgotten = calls[nextCall];
        }
        calls[nextCall] = call;
        origins[nextCall] = origin;
        nextCall = (nextCall + 1) % CALLS;
    }

    void executed(long call, ByteBuffer result) {
        lastExecuted = Math.max(lastExecuted, call);
        executed[nextResult] = call;
        results[nextResult] = result.remaining() <= RESULT_BYTES ? result : null;
        nextResult = (nextResult + 1) % CALLS;
    }

    /** Returns true if all of this member's calls that its object has not executed yet are still recorded. */
    boolean hasAllUnanswered() {
        return lastForgotten <= lastExecuted;
    }

    Optional<ByteBuffer> result(long call) {
        int slot = IntStream.range(0, CALLS)
                .filter(each -> executed[each] == call)
                .findAny()
                .orElse(-1);
        return slot < 0 ? Optional.empty() : Optional.ofNullable(results[slot]);
    }

    /** Passes each recent call, and the member that made it, to the action, oldest call first. */
    void forEach(BiConsumer<Long, MemberId> action) {
        for (int age = 0; age < CALLS; age++) {
            int slot = (nextCall + age) % CALLS;
            MemberId origin = origins[slot];
            if (origin != null) {
                action.accept(calls[slot], origin);
            }
        }
    }

    void save(ByteWriter out) {
        out.putInt((int) Arrays.stream(origins).filter(each -> each != null).count());
        forEach((call, origin) -> out.putLong(call).putId(origin));
    }

    void restore(ByteReader in) {
        for (int left = in.getInt(0, CALLS); left > 0; left--) {
            ordered(in.getLong(), in.getId());
        }
    }
}
