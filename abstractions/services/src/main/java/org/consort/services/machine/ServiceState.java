package org.consort.services.machine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The state of a service at one member, as bytes: a checkpoint, and the operations since. The object, if there is one,
 * applies them later on a worker thread. It can be discarded at any time and be restored from here. A state that is not
 * <em>current</em> has neither checkpoint nor operations. Group's thread.
 */
final class ServiceState {

    private static final byte[] NOTHING = new byte[0];

    private final Deque<ServiceOperation> operations = new ArrayDeque<>();
    private final boolean stateful;
    private boolean current;
    private byte[] checkpoint = NOTHING;
    private long operationBytes;
    private Optional<ObjectExecutor> executor = Optional.empty();
    private boolean capturing;
    private int unfinished;
    /**
     * How many of the operations, and of their bytes, are from the log after a restart, and do not count until the next
     * checkpoint.
     */
    private int recovered;

    private long recoveredBytes;

    ServiceState(boolean stateful) {
        this.stateful = stateful;
    }

    /** Whether the state is complete up to the last entry of the log. */
    boolean isCurrent() {
        return current;
    }

    /** The last checkpoint. The array is never modified. */
    byte[] checkpoint() {
        return checkpoint;
    }

    List<ServiceOperation> operations() {
        return new ArrayList<>(operations);
    }

    Optional<ObjectExecutor> executor() {
        return executor;
    }

    /** True if the object has executed all its calls. */
    boolean isIdle() {
        return executor.isPresent() && unfinished == 0;
    }

    void begin(byte[] state, List<ServiceOperation> since) {
        drop();
        current = true;
        checkpoint = state;
        since.forEach(this::append);
    }

    /** Discards the state. */
    void drop() {
        detach();
        current = false;
        checkpoint = NOTHING;
        operations.clear();
        operationBytes = 0;
        recovered = 0;
        recoveredBytes = 0;
    }

    void attach(ObjectExecutor next) {
        executor = Optional.of(next);
        unfinished += (int) operations.stream().filter(ServiceOperation::call).count();
        next.begin(stateful ? Optional.of(checkpoint) : Optional.empty(), operations());
        compact();
    }

    void detach() {
        executor.ifPresent(ObjectExecutor::end);
        executor = Optional.empty();
        capturing = false;
        unfinished = 0;
    }

    void append(ServiceOperation operation) {
        append(operation, false, false);
    }

    /**
     * Adds an operation from the log.
     *
     * @param own true if this member's object has applied it already
     * @param isBounded whether it counts for the limits. While a node applies its log after a restart, no object can
     *     take a checkpoint
     */
    void append(ServiceOperation operation, boolean own, boolean isBounded) {
        if (!current) {
            return;
        }
        if (!operation.call() && operation.whole()) {
            checkpoint = operation.bytes();
            operations.clear();
            operationBytes = 0;
            recovered = 0;
            recoveredBytes = 0;
        } else {
            operations.add(operation);
            operationBytes += operation.size();
        }
        if (!own) {
            unfinished += operation.call() && executor.isPresent() ? 1 : 0;
            executor.ifPresent(present -> present.perform(operation));
        }
        if (!isBounded) {
            recovered = operations.size();
            recoveredBytes = operationBytes;
        }
        if (operations.size() - recovered > Limits.OPERATIONS
                || operationBytes - recoveredBytes > Limits.OPERATION_BYTES) {
            drop();
        } else {
            compact();
        }
    }

    private void compact() {
        boolean full = operations.size() >= Limits.CHECKPOINT_OPERATIONS
                || operationBytes > Math.max(Limits.CHECKPOINT_BYTES, checkpoint.length);
        if (full && !capturing && executor.isPresent() && stateful) {
            capturing = true;
            executor.get().capture(operations.getLast().index());
        }
    }

    /** A checkpoint of the object's state, which includes all operations up to this index. */
    void captured(long through, byte[] state) {
        capturing = false;
        // A change with the whole state may have replaced the operations meanwhile.
        if (!operations.isEmpty() && operations.getFirst().index() <= through) {
            checkpoint = state;
            forget(through);
        }
    }

    /** The object has executed a call. */
    void executed(long index) {
        unfinished--;
        if (!stateful) {
            forget(index);
        }
    }

    private void forget(long through) {
        recovered = 0;
        recoveredBytes = 0;
        while (!operations.isEmpty() && operations.getFirst().index() <= through) {
            operationBytes -= operations.removeFirst().size();
        }
    }
}
