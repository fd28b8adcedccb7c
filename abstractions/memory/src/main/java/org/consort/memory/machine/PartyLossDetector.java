package org.consort.memory.machine;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.spi.model.StateMachineContext;

/**
 * Withdraws this member's arrivals from barriers that have lost a party. The decision is local, but the withdrawal is a
 * log entry. So a caller either passes or is rejected, and a barrier never opens with a rejected party.
 *
 * <p>Parties are anonymous, so this detector can't be both complete and accurate. It is complete, at the price of false
 * alarms: each departure of a member is reported to each waiting party, unless the barrier's parties are known and all
 * of them are still members. The report counts as the party's acknowledgement of the departure, as with
 * {@code MPI_Comm_failure_ack} in ULFM (Bland et al., 2013). Runs on the group's thread.
 */
final class PartyLossDetector {

    /**
     * The time that a barrier with unknown parties may take to open after a member has left, before its waiting callers
     * are rejected.
     */
    static final int GRACE_SECONDS = 5;

    /**
     * The reason for withdrawing an arrival, and the rejection that its caller will receive.
     *
     * @param departed the last member that had left when the arrival was withdrawn
     */
    record Loss(MemberId departed, Outcome<BarrierResult> rejection) {}

    private final StateMachineContext context;
    private final MemberId self;
    private final KnownParties known;
    private final Map<BarrierArrival, Loss> losses = new LinkedHashMap<>();
    /**
     * The seconds until the next check of each barrier that may have lost a party. The countdown continues across
     * arrivals, so a caller that retries with a shorter timeout is notified too.
     */
    private final Map<String, Integer> graces = new LinkedHashMap<>();

    private boolean isTimerSet;

    PartyLossDetector(StateMachineContext context, MemberId self, KnownParties known) {
        this.context = context;
        this.self = self;
        this.known = known;
    }

    /**
     * Processes a new view, and withdraws this member's arrivals from the barriers that have lost a party. The barriers
     * must still contain the arrivals of the members that have left.
     */
    void enter(View view, Collection<Barriers.Barrier> barriers) {
        if (!view.contains(self)) {
            return;
        }
        Map<Barriers.Barrier, MemberId> lost = new LinkedHashMap<>();
        for (Barriers.Barrier barrier : barriers) {
            Stream.concat(
                            barrier.arrivals().stream().map(BarrierArrival::member),
                            known.of(barrier.name(), barrier.parties()).stream())
                    .filter(member -> !view.contains(member))
                    .findFirst()
                    .ifPresent(member -> lost.put(barrier, member));
        }
        known.enter(view);
        lost.forEach((barrier, member) -> {
            known.forget(barrier.name(), barrier.parties());
            reject(barrier, member, "was");
        });
        barriers.stream()
                .filter(PartyLossDetector::hasCaller)
                .forEach(barrier -> waits(barrier.name(), barrier.parties()));
    }

    /**
     * Starts the grace period if the barrier may have lost a party. Called when a party of this member is waiting at
     * the barrier.
     */
    void waits(String barrier, int parties) {
        if (isInDoubt(barrier, parties)) {
            // Add one second if the timer is already running, because it then fires in less than a second.
            graces.putIfAbsent(barrier, GRACE_SECONDS + (isTimerSet ? 1 : 0));
            setTimer();
        }
    }

    /**
     * Records that a barrier has opened. Its parties are remembered if this member is one of them; otherwise the
     * parties known for the barrier are forgotten.
     */
    void passed(String barrier, List<BarrierArrival> arrivals) {
        graces.remove(barrier);
        List<MemberId> parties = arrivals.stream().map(BarrierArrival::member).toList();
        if (parties.contains(self)) {
            known.passed(barrier, parties);
        } else {
            known.forget(barrier, parties.size());
        }
    }

    /** Forgets an arrival that no longer waits. Returns the loss for which its withdrawal was submitted, if any. */
    Optional<Loss> remove(BarrierArrival arrival) {
        return Optional.ofNullable(losses.remove(arrival));
    }

    /**
     * Counts down the grace periods by one second, and rejects the callers at the barriers whose grace period has
     * ended.
     */
    void alarm(Collection<Barriers.Barrier> barriers) {
        isTimerSet = false;
        graces.replaceAll((barrier, seconds) -> seconds - 1);
        for (Barriers.Barrier barrier : barriers) {
            if (graces.remove(barrier.name(), 0)
                    && hasCaller(barrier)
                    && isInDoubt(barrier.name(), barrier.parties())) {
                reject(barrier, known.departed().orElseThrow(), "may have been");
                graces.put(barrier.name(), GRACE_SECONDS);
            }
        }
        graces.values().removeIf(seconds -> seconds == 0);
        setTimer();
    }

    private boolean isInDoubt(String barrier, int parties) {
        return known.departed().isPresent() && known.of(barrier, parties).isEmpty();
    }

    private static boolean hasCaller(Barriers.Barrier barrier) {
        return barrier.arrivals().stream().anyMatch(BarrierArrival::hasCaller);
    }

    /** Withdraws the callers that have not acknowledged the last departure. */
    private void reject(Barriers.Barrier barrier, MemberId member, String verb) {
        Loss loss = new Loss(
                known.departed().orElse(member),
                new Outcome.Rejected<>(
                        MemoryError.PARTY_LEFT,
                        "member '" + member.name() + "' left the group, and " + verb + " a party of barrier '"
                                + barrier.name() + "': arrive again to wait for the missing parties"));
        for (BarrierArrival arrival : barrier.arrivals()) {
            if (arrival.party()
                            .filter(party -> !party.hasAcknowledged(loss.departed()))
                            .isPresent()
                    && losses.put(arrival, loss) == null) {
                context.submitUntilOrdered(RequestCodec.abandon(barrier.name(), arrival.index()));
            }
        }
    }

    private void setTimer() {
        if (!isTimerSet && !graces.isEmpty()) {
            isTimerSet = true;
            context.callAfter(TimeUnit.SECONDS.toNanos(1), 0);
        }
    }
}
