package org.consort.simulation;

import java.nio.ByteBuffer;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;

/** Flaws that are planted in a database. */
enum BankFlaw {
    /** No flaw. */
    NONE,
    /** What is written under a lock is not refused when the lock has passed on. */
    TAKES_STALE_TOKENS,
    /** Linearizable reads return what this member happens to have. */
    READS_WHAT_IT_HAS,
    /** A conditional write is done whatever the condition says. */
    IGNORES_CONDITIONS,
    /** A watch continues from what a new incarnation begins with. */
    FORGETS_WATCHES;

    private static final byte PUT_ONE = 1;
    private static final byte PUT_IF = 2;
    private static final byte TRANSACTION = 4;
    private static final int GRANT_BYTES = 25;
    /** After the kind and the clock. */
    private static final int GRANT_FLAG_AT = 1 + Long.BYTES;

    /** The entry as the flawed machine takes it. */
    Entry inject(Entry entry) {
        ByteBuffer bytes = entry.payload();
        int kind = bytes.hasRemaining() ? bytes.get(bytes.position()) : 0;
        if (this == TAKES_STALE_TOKENS && kind == TRANSACTION && bytes.get(bytes.position() + GRANT_FLAG_AT) == 1) {
            // Removes the grant, and clears the flag that announces it.
            ByteBuffer bent = without(bytes, GRANT_FLAG_AT + 1, GRANT_BYTES);
            return FlawedEntry.of(entry, bent.put(GRANT_FLAG_AT, (byte) 0), entry.isLocal());
        }
        if (this == IGNORES_CONDITIONS && kind == PUT_IF) {
            int name = 2 + bytes.get(bytes.position() + 1);
            int key = (bytes.get(bytes.position() + name) & 0xff) + 2;
            ByteBuffer bent = without(bytes, name + key, Long.BYTES);
            return FlawedEntry.of(entry, bent.put(0, PUT_ONE), entry.isLocal());
        }
        return entry;
    }

    private static ByteBuffer without(ByteBuffer bytes, int at, int count) {
        int rest = bytes.position() + at + count;
        return ByteBuffer.allocate(bytes.remaining())
                .put(bytes.slice(bytes.position(), at))
                .put(bytes.slice(rest, bytes.limit() - rest))
                .flip();
    }

    /** The context as the flawed machine uses it. */
    StateMachineContext inject(StateMachineContext context) {
        return this == READS_WHAT_IT_HAS ? ForwardingContext.withStaleReads(context, BankWorkload.HAS) : context;
    }
}
