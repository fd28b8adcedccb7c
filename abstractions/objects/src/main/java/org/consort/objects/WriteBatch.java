package org.consort.objects;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;

/**
 * Sends several writes to one table as one transaction. Each write has the same outcome as if it had been sent alone: a
 * rejected transaction has no effect, so the batch is split in half and the halves are sent one after the other. Not
 * thread-safe.
 */
final class WriteBatch {

    /**
     * The maximum size of a batch, because a larger log entry would delay the entries of other callers. A single write
     * may exceed this limit.
     */
    static final int LIMIT_BYTES = 1 << 20;

    /** An upper bound on the size of a transaction step in a log entry, not counting its key and value. */
    private static final int STEP_BYTES = 96;

    private final Table table;

    /** Whether the writes delete consecutive rows, so that one step can delete their range. */
    private final boolean deletesRange;

    private final List<Write> writes = new ArrayList<>();
    private final Set<Key> keys = new HashSet<>();
    private int steps;
    private int bytes;
    private int maxWrites = Integer.MAX_VALUE;

    /**
     * The steps that write one row. The writes of a batch are all of one kind: each returns one row, or each is
     * {@linkplain #ifUnchanged conditional}, or none is either.
     */
    record Write(Key key, List<TransactionStep> steps, int valueBytes, Fence fence) {

        Write(Key key, Transaction.Builder steps, int valueBytes) {
            this(key, steps.build().steps(), valueBytes, Fence.NONE);
        }

        /**
         * Returns a write whose outcome is a conflict if the row has been written since it was read. The write is a
         * branch, so that a conflict does not reject the batch.
         */
        static Write ifUnchanged(Table table, Row row, Transaction.Builder steps, int valueBytes) {
            Comparison unchanged =
                    Comparison.of(table.name(), row.key()).revision(Comparison.Operator.EQUAL, row.revision());
            return new Write(
                    row.key(),
                    Transaction.builder().branch(List.of(unchanged), steps, Transaction.builder()),
                    valueBytes);
        }

        Write fencedBy(Fence other) {
            return new Write(key, steps, valueBytes, other);
        }

        /** Returns the number of transaction steps, including the step that checks the turn of a single write. */
        int stepCount() {
            return count(steps) + 1;
        }

        private static int count(List<TransactionStep> steps) {
            int count = steps.size();
            for (TransactionStep step : steps) {
                if (step instanceof TransactionStep.Branch branch) {
                    count += branch.conditions().size() + count(branch.then()) + count(branch.otherwise());
                }
            }
            return count;
        }

        /** Returns the maximum size of the map, if the write has one. */
        private static int maxRows(List<TransactionStep> steps) {
            TransactionStep last = steps.get(steps.size() - 1);
            if (last instanceof TransactionStep.Branch branch) {
                return maxRows(branch.then());
            }
            return last instanceof TransactionStep.MakeEvictable mark ? mark.maxRows() : Integer.MAX_VALUE;
        }

        boolean isAddition() {
            return !steps.isEmpty() && steps.get(0) instanceof TransactionStep.Add;
        }

        int bytes() {
            return valueBytes + stepCount() * (STEP_BYTES + key.length());
        }
    }

    WriteBatch(Table table) {
        this(table, false);
    }

    private WriteBatch(Table table, boolean deletesRange) {
        this.table = table;
        this.deletesRange = deletesRange;
    }

    /**
     * Converts each source element to a write, and sends the writes in order, in as few batches as possible. Throws at
     * the first failure.
     */
    static <T> void sendAll(Table table, Iterator<T> sources, Function<T, Write> toWrite) {
        sendAll(new WriteBatch(table), sources, toWrite);
    }

    /**
     * Like {@link #sendAll(Table, Iterator, Function)}, but deletes consecutive rows, and any that are created between
     * them meanwhile.
     */
    static void deleteAll(Table table, Iterator<Row> rows) {
        sendAll(
                new WriteBatch(table, true),
                rows,
                row -> new Write(
                        row.key(), List.of(new TransactionStep.Delete(table.name(), row.key())), 0, Fence.NONE));
    }

    private static <T> void sendAll(WriteBatch first, Iterator<T> sources, Function<T, Write> toWrite) {
        Threads.checkMayWait();
        Progress progress = new Progress();
        Fence fence = first.table.fence();
        WriteBatch batch = first;
        while (sources.hasNext()) {
            Write write = toWrite.apply(sources.next()).fencedBy(fence);
            while (!batch.tryAdd(write)) {
                batch.send(progress);
                batch = new WriteBatch(first.table, first.deletesRange);
            }
        }
        batch.send(progress);
    }

    /** Counts the writes that have succeeded, and throws as soon as a write fails. */
    static final class Progress implements Consumer<List<Outcome<Optional<Row>>>> {

        private long written;

        @Override
        public void accept(List<Outcome<Optional<Row>>> outcomes) {
            if (outcomes.get(0) instanceof Outcome.Failure<?> failure) {
                throw (written == 0 ? failure : partial(failure)).exception();
            }
            written += outcomes.size();
        }

        /** Counts a write that was made outside a batch. */
        void countWrite() {
            written++;
        }

        boolean hasWritten() {
            return written > 0;
        }

        /**
         * Adapts a failure that occurred after some writes had succeeded, because a call that has had an effect must
         * not be reported as not executed.
         */
        private Outcome.Failure<?> partial(Outcome.Failure<?> failure) {
            String detail = failure.detail() + ". The first " + written + " writes of this call have taken effect";
            return failure instanceof Outcome.Rejected<?> rejected
                    ? new Outcome.Rejected<>(rejected.errorCode(), detail, failure.cause())
                    : new Outcome.Unknown<>(detail, failure.cause());
        }
    }

    /**
     * Adds a write, or returns false if the write needs another batch. An empty batch accepts any write. A batch writes
     * each row only once, because listeners would see only the last value. Additions are exempt from that rule, because
     * counters have no listeners. A batch is no larger than a map's maximum size, because it can't evict its own rows.
     */
    boolean tryAdd(Write write) {
        boolean hasOtherFence =
                writes.isEmpty() || !writes.get(writes.size() - 1).fence().equals(write.fence());
        int stepCount =
                write.stepCount() + (hasOtherFence ? write.fence().grants().size() : 0);
        int limit = Math.min(maxWrites, Write.maxRows(write.steps()));
        boolean fits = writes.size() < limit
                && steps + stepCount <= Transaction.MAX_STEPS
                && bytes + write.bytes() <= LIMIT_BYTES;
        if (!writes.isEmpty() && !(fits && (write.isAddition() || !keys.contains(write.key())))) {
            return false;
        }
        keys.add(write.key());
        writes.add(write);
        maxWrites = limit;
        steps += stepCount;
        bytes += write.bytes();
        return true;
    }

    boolean has(Key key) {
        return keys.contains(key);
    }

    /**
     * Sends the writes, and waits for their outcomes.
     *
     * @param receiver gets the outcomes in the order of the writes, in one call for each transaction. If it throws, the
     *     remaining writes are not sent
     */
    void send(Consumer<List<Outcome<Optional<Row>>>> receiver) {
        if (!writes.isEmpty()) {
            send(writes, true, receiver);
        }
    }

    /**
     * Like {@link #send}, but stops at the first write that would have to wait for its turn. No outcome is reported for
     * that write or the later ones.
     */
    void sendWithoutWaiting(Consumer<List<Outcome<Optional<Row>>>> receiver) {
        if (!writes.isEmpty()) {
            send(writes, false, receiver);
        }
    }

    /** Sends some of the writes. Returns false if it stopped at a write that would have to wait for its turn. */
    private boolean send(List<Write> part, boolean waits, Consumer<List<Outcome<Optional<Row>>>> receiver) {
        Outcome<CommitResult> outcome = submit(part, waits);
        if (part.size() > 1 && mayFailInPart(part, outcome)) {
            return send(part.subList(0, part.size() / 2), waits, receiver)
                    && send(part.subList(part.size() / 2, part.size()), waits, receiver);
        } else if (!waits && outcome.isRejected(DatabaseError.LOCKED)) {
            return false;
        }
        receiver.accept(IntStream.range(0, part.size())
                .mapToObj(i -> outcomeOfWrite(outcome, i))
                .toList());
        return true;
    }

    private static Outcome<Optional<Row>> outcomeOfWrite(Outcome<CommitResult> transaction, int index) {
        List<Boolean> branches = transaction.isDone() ? transaction.orThrow().branches() : List.of();
        if (!branches.isEmpty() && transaction.orThrow().rows().isEmpty() && !branches.get(index)) {
            return new Outcome.Rejected<>(DatabaseError.CONFLICT, "the row was written after it had been read");
        }
        return transaction.map(result ->
                result.rows().isEmpty() ? Optional.empty() : result.rows().get(index));
    }

    /** Returns true if a transaction failed without effect, for a reason that may apply to only some of its writes. */
    private static boolean mayFailInPart(List<Write> part, Outcome<?> outcome) {
        if (outcome.isRejected(DatabaseError.STALE_TOKEN)) {
            return part.stream()
                    .anyMatch(write -> !write.fence().equals(part.get(0).fence()));
        }
        return outcome instanceof Outcome.Rejected
                || outcome instanceof Outcome.NotExecuted<?> refused && refused.reason() == Outcome.Reason.TOO_LARGE;
    }

    /**
     * Submits writes as one transaction, which is rejected if another writer has the turn for one of the rows. Only a
     * single write can wait for its turn instead.
     */
    private Outcome<CommitResult> submit(List<Write> part, boolean waits) {
        try {
            if (part.size() == 1) {
                Write only = part.get(0);
                Turns turns = new Turns(table.fencedOnlyBy(only.fence()), only.key());
                return waits ? turns.write(only.steps()) : turns.tryWrite(only.steps());
            }
            Set<Grant> grants = new HashSet<>();
            Fence previous = Fence.NONE;
            for (Write write : part) {
                if (!write.fence().equals(previous)) {
                    previous = write.fence();
                    grants.addAll(previous.grants());
                }
            }
            return table.fencedOnlyBy(new Fence(grants))
                    .submitYielding(new Transaction(stepsOf(part), Optional.empty(), false), Deadline.forRequest());
        } catch (ConsortException e) {
            return e.outcome();
        }
    }

    private List<TransactionStep> stepsOf(List<Write> part) {
        if (deletesRange) {
            KeyRange last = KeyRange.only(part.get(part.size() - 1).key());
            return List.of(new TransactionStep.DeleteRange(
                    table.name(), new KeyRange(part.get(0).key(), last.to())));
        }
        List<TransactionStep> all = new ArrayList<>();
        part.forEach(write -> all.addAll(write.steps()));
        return all;
    }
}
