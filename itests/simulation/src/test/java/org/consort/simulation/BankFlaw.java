package org.consort.simulation;

import java.nio.ByteBuffer;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;

/** Bugs that tests plant in the database to verify that the checkers detect them. */
enum BankFlaw {
    /** The correct implementation, without a planted bug. */
    NONE,
    /** A write under a lock is accepted even after the lock has passed to another owner. */
    TAKES_STALE_TOKENS,
    /** Linearizable reads return the member's local state, which may be stale. */
    READS_WHAT_IT_HAS,
    /** A conditional write is applied even if its condition is false. */
    IGNORES_CONDITIONS,
    /** After a state transfer, a watch resumes at the restored revision and silently skips the events in between. */
    FORGETS_WATCHES;

    private static final byte PUT_ONE = 1;
    private static final byte PUT_IF = 2;
    private static final byte TRANSACTION = 4;
    private static final int GRANT_BYTES = 25;
    /** The offset of the flag that announces a lock grant in a transaction. It follows the entry kind and the clock. */
    private static final int GRANT_FLAG_AT = 1 + Long.BYTES;

    /** Returns the entry, altered so that the state machine exhibits this flaw. */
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

    /** Returns the context, wrapped so that the state machine exhibits this flaw. */
    StateMachineContext inject(StateMachineContext context) {
        return this == READS_WHAT_IT_HAS ? ForwardingContext.withStaleReads(context, BankWorkload.HAS) : context;
    }
}
