package org.consort.database.machine;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.StateMachineContext;

/**
 * Keeps this node's interactive transactions within the memory budget. Two shares limit their number. A third limits
 * the writes of the bodies that have returned, and whose commits have no outcome yet. Thread-safe.
 */
final class OpenTransactions {

    /** The memory of a transaction that waits: its futures, its snapshot and its recorder. */
    private static final int TRANSACTION_BYTES = 2048;

    private static final int MIN_OPEN = 1024;

    /** A commit has its writes in the recorder, in the transaction and in the log entry. */
    private static final int COPIES = 3;

    private final AtomicLong optimistic = new AtomicLong();

    /** Counted apart, so that those that wait for a lock leave room for the transactions of its holder. */
    private final AtomicLong locking = new AtomicLong();

    /** The writes of the bodies that have returned. No further body starts while they exceed the limit. */
    private final AtomicLong returnedBytes = new AtomicLong();

    /** The part of those writes that is being committed. A single commit may exceed the limit. */
    private final AtomicLong committingBytes = new AtomicLong();

    private final Queue<Runnable> waitingBodies = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> waitingCommits = new ConcurrentLinkedQueue<>();

    /** Counts a transaction until its future completes. Returns false if there is no room. */
    boolean admit(StateMachineContext context, boolean takesLocks, CompletableFuture<?> end) {
        AtomicLong open = takesLocks ? locking : optimistic;
        MemoryShare share = takesLocks ? MemoryShare.LOCKING_TRANSACTIONS : MemoryShare.TRANSACTIONS;
        long limit = Math.max(MIN_OPEN, share.of(context.memory().groupBytes()) / TRANSACTION_BYTES);
        if (open.incrementAndGet() > limit) {
            open.decrementAndGet();
            return false;
        }
        end.thenRun(open::decrementAndGet);
        return true;
    }

    /** Runs a body on a worker thread, as soon as there is room for its writes. Commits wait for no body. */
    void run(StateMachineContext context, Runnable body) {
        context.work(() -> {
            boolean isFull = returnedBytes.get() > limitBytes(context);
            if (isFull) {
                waitingBodies.add(() -> run(context, body));
            }
            resumeBody(context);
            if (!isFull) {
                body.run();
            }
        });
    }

    /**
     * Runs a commit on a worker thread, as soon as there is room for the copies of its writes.
     *
     * @param commit must run the task that it gets exactly once, when it has an outcome
     */
    void commit(StateMachineContext context, long writtenBytes, Consumer<Runnable> commit) {
        returnedBytes.addAndGet(COPIES * writtenBytes);
        tryCommit(context, COPIES * writtenBytes, commit);
    }

    private void tryCommit(StateMachineContext context, long bytes, Consumer<Runnable> commit) {
        long limit = limitBytes(context);
        if (committingBytes.getAndUpdate(before -> before > limit ? before : before + bytes) > limit) {
            waitingCommits.add(() -> context.work(() -> tryCommit(context, bytes, commit)));
            resumeCommit(context);
            return;
        }
        resumeCommit(context);
        commit.accept(() -> {
            committingBytes.addAndGet(-bytes);
            returnedBytes.addAndGet(-bytes);
            resumeCommit(context);
            resumeBody(context);
        });
    }

    /** Resumes one body, which resumes the next if there is still room. */
    private void resumeBody(StateMachineContext context) {
        resume(waitingBodies, returnedBytes.get() <= limitBytes(context));
    }

    private void resumeCommit(StateMachineContext context) {
        resume(waitingCommits, committingBytes.get() <= limitBytes(context));
    }

    private static void resume(Queue<Runnable> waiting, boolean hasRoom) {
        Runnable next = hasRoom ? waiting.poll() : null;
        if (next != null) {
            next.run();
        }
    }

    private static long limitBytes(StateMachineContext context) {
        return MemoryShare.TRANSACTION_WRITES.of(context.memory().groupBytes());
    }
}
