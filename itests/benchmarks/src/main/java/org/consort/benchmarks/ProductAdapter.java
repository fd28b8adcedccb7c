package org.consort.benchmarks;

import java.util.Map;
import java.util.Optional;

/** The driver's interface to one member of any product under test. Created by a {@link Factory}. */
public interface ProductAdapter extends AutoCloseable {

    /**
     * Multicasts a message to all members, including this one. May block for flow control.
     *
     * @throws Exception if the message was rejected and will certainly not be delivered; the driver then submits the
     *     same message again
     */
    void submit(byte[] message) throws Exception;

    /**
     * Returns true if this member is currently the coordinator, sequencer or leader. By default, the workload
     * {@code fail} kills that member.
     */
    boolean isLeader();

    /**
     * Returns true if this member joined last. Returns false at all members if the product does not report the join
     * order.
     */
    default boolean isYoungest() {
        return false;
    }

    /** Returns the large state that the run's options request, or empty if they request none. */
    default Optional<LargeState> largeState() {
        return Optional.empty();
    }

    /** True if submit copies the array, so that the driver can reuse it. */
    default boolean copiesOnSubmit() {
        return false;
    }

    /**
     * Returns the product's own replicated map, if it has one. Otherwise, the driver builds a map on top of the
     * product's messages.
     */
    default Optional<ReplicatedMap> map() throws Exception {
        return Optional.empty();
    }

    /**
     * Returns an operation that makes a small write to a replicated object and waits for the outcome. Returns empty if
     * the product offers no such object.
     */
    default Optional<Runnable> smallWrite() {
        return Optional.empty();
    }

    /**
     * Changes the protocol of the running group, and waits until this member uses it.
     *
     * @throws Exception if the change fails
     */
    default void changeProtocol(String protocol) throws Exception {
        throw new UnsupportedOperationException("this product can't");
    }

    /**
     * Returns the product's own counts of its reactions to real or suspected failures, such as elections. The keys are
     * those of the result line.
     */
    default Map<String, Long> disruptions() {
        return Map.of();
    }

    /** Returns the delivery pauses during protocol changes, as the product itself reports them. */
    default String pauses() {
        return "unknown";
    }

    @Override
    void close() throws Exception;

    /** Receives messages in delivery order, on any thread, but never concurrently. */
    @FunctionalInterface
    interface Sink {

        /** Receives one message. The buffer is valid only during the call. */
        void deliver(byte[] buffer, int offset, int length);
    }

    /** Creates the adapter of a product by joining a group. */
    @FunctionalInterface
    interface Factory {

        /** Joins the group, and waits until all members have joined and a leader is known. */
        ProductAdapter join(MemberLocation location, Sink sink) throws Exception;
    }
}
