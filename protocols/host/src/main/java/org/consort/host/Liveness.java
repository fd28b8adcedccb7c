package org.consort.host;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.State;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Decides whether only a restart of the process can make a group work again at this node. It polls, because after an
 * {@code OutOfMemoryError}, an event may never be delivered. Only one thread may run the checks, but any thread may
 * read the result.
 *
 * <p>That error can break any thread or library without leaving a trace. So once the heap has been full, the member
 * must prove that it still works by completing reads for a minute.
 */
final class Liveness {

    private static final Logger LOG = PlainTextLogger.of(Liveness.class);

    /**
     * The number of consecutive failed checks after which a member counts as stuck. Checks are counted instead of time,
     * so that a pause of the whole process counts only once.
     */
    static final int STUCK_CHECKS = 15;

    private static final int PROOF_CHECKS = 60;

    /** The member that is checked, in any of its incarnations. */
    interface Subject {

        /** Returns true if the group's thread has done no periodic work for longer than the suspicion timeout. */
        boolean isSilent();

        /** Returns false while reads may fail for a good reason: before the first join, when blocked or leaving. */
        boolean shouldRead();

        /** Returns true if this is the oldest member of a group that has state, and keeps it only in memory. */
        boolean isOldestInMemory();

        /** Restarts the threads that a full heap may have ended. */
        void resumeTasks();

        /** Starts a read, without waiting for room. */
        CompletableFuture<?> read();
    }

    private final String group;
    private final Subject subject;
    private final BooleanSupplier hasHeapFilled;

    private volatile int silentChecks;
    private volatile int checksWithoutRead;
    private volatile int checksToProve;
    private volatile boolean hasRead;
    private boolean isReported;

    Liveness(String group, Subject subject, BooleanSupplier hasHeapFilled) {
        this.hasHeapFilled = hasHeapFilled;
        this.group = group;
        this.subject = subject;
    }

    /** Checks the member. Called once a second. */
    void check() {
        boolean isSilent = subject.isSilent();
        if (hasHeapFilled.getAsBoolean()) {
            checksToProve = PROOF_CHECKS;
        }
        boolean wasFull = checksToProve > 0;
        if (wasFull) {
            subject.resumeTasks();
        }
        boolean mustRead = wasFull && subject.shouldRead();
        boolean isUnproven = mustRead && !hasRead;
        if (mustRead) {
            checksToProve = isUnproven ? checksToProve : checksToProve - 1;
            hasRead = false;
            subject.read().thenRun(() -> hasRead = true);
        }
        silentChecks = isSilent ? silentChecks + 1 : 0;
        checksWithoutRead = isUnproven ? checksWithoutRead + 1 : 0;
        Optional<String> fault = fault();
        boolean isNew = fault.isPresent() && !isReported;
        isReported = fault.isPresent();
        if (isNew) {
            LOG.error("CONSORT-H140 group={} {}", group, fault.orElseThrow());
        }
    }

    private Optional<String> fault() {
        if (silentChecks >= STUCK_CHECKS) {
            return Optional.of("the group's thread is stuck");
        }
        return checksWithoutRead >= STUCK_CHECKS
                ? Optional.of("the heap was full, and the member has stopped working")
                : Optional.empty();
    }

    /**
     * Returns the condition of a member that is stuck, or has {@linkplain Group.State#LEFT left} although nobody asked
     * it to.
     *
     * @param wouldLoseState whether a restart may destroy the last copy of the group's state
     */
    Optional<Condition> condition(State state, boolean isAskedToLeave, boolean wouldLoseState) {
        if (state == State.LEFT) {
            return isAskedToLeave || wouldLoseState
                    ? Optional.empty()
                    : Optional.of(
                            new Condition(
                                    Condition.Kind.RESTART_NEEDED,
                                    "the member has ended, although nobody asked it to leave: remove the cause, and then restart this node"));
        }
        // The application may be blocking all members. It may also let them continue, so one keeps its copy, unless a
        // full heap may have ended its thread.
        boolean keepsCopy = subject.isOldestInMemory() && (silentChecks < STUCK_CHECKS || checksToProve == 0);
        return fault().map(why -> wouldLoseState || keepsCopy
                ? new Condition(
                        Condition.Kind.MEMBER_STUCK,
                        why + ". This node may have the last copy of the state, which a restart could lose")
                : restartNeeded(why));
    }

    private static Condition restartNeeded(String why) {
        return new Condition(Condition.Kind.RESTART_NEEDED, why + ": restart this node");
    }
}
