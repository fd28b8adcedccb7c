package org.consort.simulation;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;

/** Bugs that tests plant in the shared memory to verify that the checkers detect them. */
enum MemoryFlaw {
    /** The correct implementation, without a planted bug. */
    NONE,
    /** Volatile reads return the member's local state, which may be stale. */
    READS_WHAT_IT_HAS,
    /** A compare-and-exchange writes its value even if the expected value does not match. */
    IGNORES_EXPECTATIONS,
    /** If an entry writes two byte ranges, the second range is applied only together with the next entry. */
    TEARS_ENTRIES,
    /** Entries from other members are occasionally applied in swapped order. */
    SWAPS_ENTRIES,
    /** A session does not see its own writes while they are in flight. */
    FORGETS_OWN_WRITES,
    /** A barrier opens before the last party has arrived. */
    OPENS_EARLY,
    /** After a state transfer, a watch resumes at the restored position and silently skips the events in between. */
    FORGETS_WATCHES;

    private static final byte WRITE = 1;
    private static final byte ARRIVE = 4;
    private static final int BARRIER_NAME = 9;
    private static final int FIRST_GROUP = 9;
    private static final int FIRST_RUN = FIRST_GROUP + 4 + 8 + 4;
    private static final int RUN = 12;
    private static final int ATOMIC = 34;

    /**
     * Returns a stateful function that maps each entry to the entries that the flawed state machine applies instead.
     */
    Function<Entry, List<Entry>> entryMutator() {
        List<Entry> late = new ArrayList<>();
        return switch (this) {
            case IGNORES_EXPECTATIONS -> entry -> List.of(withoutExpectation(entry));
            case OPENS_EARLY -> entry -> List.of(withoutOneParty(entry));
            case TEARS_ENTRIES -> entry -> torn(entry, late);
            case SWAPS_ENTRIES -> entry -> swapped(entry, late);
            default -> List::of;
        };
    }

    private static ByteBuffer copy(Entry entry) {
        ByteBuffer bytes = entry.payload();
        return ByteBuffer.allocate(bytes.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes)
                .flip();
    }

    private static Entry withoutExpectation(Entry entry) {
        ByteBuffer bytes = copy(entry);
        int at = bytes.limit() - ATOMIC;
        boolean isConditional = bytes.limit() > ATOMIC && bytes.get(0) == WRITE && bytes.get(at) == 2;
        return isConditional && isAlone(bytes)
                ? FlawedEntry.of(entry, bytes.put(at, (byte) 1), entry.isLocal())
                : entry;
    }

    /** Returns true if the entry contains only an atomic operation and no plain writes. */
    private static boolean isAlone(ByteBuffer bytes) {
        return bytes.getInt(FIRST_GROUP) == 0;
    }

    private static Entry withoutOneParty(Entry entry) {
        ByteBuffer bytes = copy(entry);
        if (bytes.limit() <= BARRIER_NAME || bytes.get(0) != ARRIVE) {
            return entry;
        }
        int at = BARRIER_NAME + 1 + bytes.get(BARRIER_NAME);
        return bytes.getInt(at) > 2
                ? FlawedEntry.of(entry, bytes.putInt(at, bytes.getInt(at) - 1), entry.isLocal())
                : entry;
    }

    private static List<Entry> torn(Entry entry, List<Entry> late) {
        List<Entry> now = new ArrayList<>(late);
        late.clear();
        ByteBuffer bytes = copy(entry);
        boolean hasTwo = bytes.limit() > FIRST_RUN
                && bytes.get(0) == WRITE
                && bytes.getInt(FIRST_GROUP) == 1
                && bytes.getInt(FIRST_RUN - 4) == 2;
        if (!hasTwo) {
            now.add(entry);
            return now;
        }
        int first = RUN + bytes.getInt(FIRST_RUN + 8);
        int second = RUN + bytes.getInt(FIRST_RUN + first + 8);
        if (FIRST_RUN + first + second + 1 < bytes.limit()) {
            // Do not split an entry that ends with an atomic operation, because that operation would be executed twice.
            now.add(entry);
            return now;
        }
        now.add(FlawedEntry.of(entry, part(bytes, FIRST_RUN + first, second), entry.isLocal()));
        late.add(FlawedEntry.of(entry, part(bytes, FIRST_RUN, first), false));
        return now;
    }

    /** Returns a copy of the entry's bytes without the given range, which holds one of its two writes. */
    private static ByteBuffer part(ByteBuffer bytes, int at, int count) {
        return ByteBuffer.allocate(bytes.limit() - count)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes.slice(0, at))
                .put(bytes.slice(at + count, bytes.limit() - at - count))
                .flip()
                .putInt(FIRST_RUN - 4, 1);
    }

    private static List<Entry> swapped(Entry entry, List<Entry> late) {
        boolean canWait = !entry.isLocal() && entry.payload().get(0) == WRITE && entry.index() % 3 == 0;
        if (late.isEmpty() && canWait) {
            late.add(FlawedEntry.of(entry, copy(entry), false));
            return List.of();
        }
        // The result of the last entry in the list is returned, so a delayed entry must not follow a local entry.
        List<Entry> now = new ArrayList<>();
        now.add(entry);
        if (!late.isEmpty() && !entry.isLocal()) {
            now.addAll(late);
            late.clear();
        }
        return now;
    }

    /** Returns the context, wrapped so that the state machine exhibits this flaw. */
    StateMachineContext inject(StateMachineContext context) {
        return this == READS_WHAT_IT_HAS ? ForwardingContext.withStaleReads(context, 0) : context;
    }
}
