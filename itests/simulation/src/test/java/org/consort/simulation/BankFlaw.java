package org.consort.simulation;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.Slab;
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
            return new FlawedEntry(entry, bent.put(GRANT_FLAG_AT, (byte) 0));
        }
        if (this == IGNORES_CONDITIONS && kind == PUT_IF) {
            int name = 2 + bytes.get(bytes.position() + 1);
            int key = (bytes.get(bytes.position() + name) & 0xff) + 2;
            ByteBuffer bent = without(bytes, name + key, Long.BYTES);
            return new FlawedEntry(entry, bent.put(0, PUT_ONE));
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
        return this == READS_WHAT_IT_HAS ? new StaleReadContext(context) : context;
    }

    private record FlawedEntry(Entry entry, ByteBuffer bytes) implements Entry {
        @Override
        public long index() {
            return entry.index();
        }

        @Override
        public long epoch() {
            return entry.epoch();
        }

        @Override
        public MemberId sender() {
            return entry.sender();
        }

        @Override
        public int ordinal() {
            return entry.ordinal();
        }

        @Override
        public boolean isLocal() {
            return entry.isLocal();
        }

        @Override
        public Slab slab() {
            return entry.slab();
        }

        @Override
        public int offset() {
            return entry.offset();
        }

        @Override
        public int length() {
            return bytes.remaining();
        }

        @Override
        public ByteBuffer payload() {
            return bytes.duplicate();
        }
    }

    private record StaleReadContext(StateMachineContext context) implements StateMachineContext {
        @Override
        public Group group() {
            return context.group();
        }

        @Override
        public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
            return context.submit(payload, level);
        }

        @Override
        public void readPoint(Consumer<Outcome<Receipt>> then) {
            context.execute(() -> then.accept(
                    new Outcome.Done<>(new Receipt(0, BankWorkload.HAS), new Receipt(0, BankWorkload.HAS))));
        }

        @Override
        public void answer(long voteId, ByteBuffer answer) {
            context.answer(voteId, answer);
        }

        @Override
        public void work(Runnable task) {
            context.work(task);
        }

        @Override
        public boolean callback(Runnable task) {
            return context.callback(task);
        }

        @Override
        public void execute(Runnable task) {
            context.execute(task);
        }

        @Override
        public void submitUntilOrdered(ByteBuffer payload) {
            context.submitUntilOrdered(payload);
        }

        @Override
        public long nanoTime() {
            return context.nanoTime();
        }

        @Override
        public long wallClockMillis() {
            return context.wallClockMillis();
        }

        @Override
        public void callAfter(long delayNanos, long token) {
            context.callAfter(delayNanos, token);
        }

        @Override
        public boolean eject(MemberId member, String why) {
            return context.eject(member, why);
        }
    }
}
