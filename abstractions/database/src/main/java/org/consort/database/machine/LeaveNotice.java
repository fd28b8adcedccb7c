package org.consort.database.machine;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;

/**
 * Writes to the log that this node is leaving, so that its locks pass on without their lock delay. A view does not say
 * why a member is missing. A node that was excluded can't write, so its leave first waits for the rejoin, for at most
 * {@code leave.grace.ms}. Thread-safe.
 */
final class LeaveNotice {

    private final LocalRegistry registry;
    private final AtomicBoolean isRegistered = new AtomicBoolean();

    /** Completes when the leave no longer has to wait for this model. */
    private final CompletableFuture<Void> mayLeave = new CompletableFuture<>();

    private volatile boolean isAwaitingRejoin;
    private volatile boolean hasRequested;
    private volatile boolean isSent;

    LeaveNotice(LocalRegistry registry) {
        this.registry = registry;
    }

    /** Records a request with a lock delay. Returns false if it comes after the notice, so that it must have none. */
    boolean admitsDelay() {
        hasRequested = true;
        return !isSent;
    }

    /** Called on the group's thread after each view that contains the machine's member. */
    void viewChanged(DatabaseStateMachine machine) {
        if (isRegistered.compareAndSet(false, true)) {
            register(machine.context().group());
        }
        if (isAwaitingRejoin) {
            confirmMembership(machine);
        }
    }

    private void register(Group group) {
        try {
            Registration delay = group.delayLeave(limit -> leaveBegins(group));
            mayLeave.thenRun(delay::close);
        } catch (NotExecutedException isLeaving) {
            // The node has only just entered its first view, so it need not wait for a rejoin.
            close();
        }
    }

    private void leaveBegins(Group group) {
        isAwaitingRejoin = true;
        registry.serving()
                .filter(machine -> group.state() != Group.State.LEFT
                        && !incarnationsWithDelays(machine).isEmpty())
                .ifPresentOrElse(this::confirmMembership, this::close);
    }

    private void confirmMembership(DatabaseStateMachine machine) {
        machine.context().readPoint(outcome -> {
            if (outcome instanceof Outcome.Done) {
                close();
            }
        });
    }

    /** Submits the notice. The node leaves only after its accepted submissions, so nothing has to wait for it. */
    void send(DatabaseStateMachine machine) {
        isSent = true;
        Set<MemberId> members = incarnationsWithDelays(machine);
        if (hasRequested) {
            // A request may still be on its way into the log.
            members.add(machine.self());
        }
        members.forEach(member -> machine.context().submitUntilOrdered(RequestCodec.waiveDelays(member)));
    }

    private static Set<MemberId> incarnationsWithDelays(DatabaseStateMachine machine) {
        Set<MemberId> members = new TreeSet<>();
        for (LockHold hold : machine.state().locks().all()) {
            if (hold.delay > 0 && hold.member().name().equals(machine.self().name())) {
                members.add(hold.member());
            }
        }
        return members;
    }

    /** Stops delaying the leave. */
    void close() {
        mayLeave.complete(null);
    }
}
