package org.consort.benchmarks;

import java.util.Map;
import java.util.Optional;

/** The driver's interface to one member of any product under test. Created by a {@link Factory}. */
interface ProductAdapter extends AutoCloseable {

    /**
     * Multicasts a message to all members, including this one. May block for flow control.
     *
     * @throws Exception if it was refused and will certainly not be delivered: the driver submits the same message
     *     again
     */
    void submit(byte[] message) throws Exception;

    /**
     * Whether this member is the coordinator, sequencer or leader now: the one that is killed by the work {@code fail}.
     */
    boolean isLeader();

    /** Whether this member is the one that joined last. False at all members if the product does not report it. */
    default boolean isYoungest() {
        return false;
    }

    /** The large state that the options ask for, if they do. */
    default Optional<LargeState> largeState() {
        return Optional.empty();
    }

    /** True if submit copies the array, so that the driver can reuse it. */
    default boolean copiesOnSubmit() {
        return false;
    }

    /** The map that the product itself offers; without one, the driver makes a map over messages. */
    default Optional<ReplicatedMap> map() throws Exception {
        return Optional.empty();
    }

    /**
     * A small write to a replicated object, which waits for its outcome, if the product has one besides its messages.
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

    /** The product's own counters of reactions to failures, real or not, by result key. */
    default Map<String, Long> disruptions() {
        return Map.of();
    }

    /** The delivery pauses during protocol changes, as the product itself reports them. */
    default String pauses() {
        return "unknown";
    }

    @Override
    void close() throws Exception;

    /** Receives messages in delivery order, on any thread, but never concurrently. */
    @FunctionalInterface
    interface Sink {

        /** The bytes are borrowed for the call. */
        void deliver(byte[] buffer, int offset, int length);
    }

    /** Joins a group. */
    @FunctionalInterface
    interface Factory {

        /** Returns when all members are in the group and a leader is known. */
        ProductAdapter join(MemberLocation location, Sink sink) throws Exception;
    }
}
