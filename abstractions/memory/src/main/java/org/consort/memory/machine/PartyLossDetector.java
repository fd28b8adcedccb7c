package org.consort.memory.machine;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.spi.model.StateMachineContext;

/**
 * Withdraws this member's arrivals from barriers that have lost a party. The decision is local, but the withdrawal is a log entry. So a caller
 * either passes or is rejected, and a barrier never opens with a rejected party. Group's thread.
 */
final class PartyLossDetector {

    /** How long a barrier may take to open if it is unknown whether the member that left was a party. */
    static final int GRACE_SECONDS = 5;

    /** @param secondsLeft until the arrival is withdrawn; 0 once the withdrawal is submitted */
    private record Loss(String barrier, int parties, MemberId member, boolean isCertain, int secondsLeft) {

        Loss aSecondLater() {
            return new Loss(barrier, parties, member, isCertain, secondsLeft - 1);
        }
    }

    private final StateMachineContext context;
    private final MemberId self;
    private final KnownParties known;
    private final Map<BarrierArrival, Loss> losses = new LinkedHashMap<>();
    private boolean isTimerSet;

    PartyLossDetector(StateMachineContext context, MemberId self, KnownParties known) {
        this.context = context;
        this.self = self;
        this.known = known;
    }

    /** Enters a view. The barriers still have the arrivals of the members that have left. */
    void enter(View view, Collection<Barriers.Barrier> barriers) {
        if (!view.contains(self)) {
            return;
        }
        known.enter(view);
        for (Barriers.Barrier barrier : barriers) {
            Optional<MemberId> lost = barrier.arrivals().stream()
                    .map(BarrierArrival::member)
                    .filter(member -> !view.contains(member))
                    .findFirst()
                    .or(() -> known.lostParty(barrier.name(), barrier.parties()));
            barrier.arrivals().forEach(arrival -> check(barrier.name(), barrier.parties(), arrival, lost));
        }
    }

    /** A party of this member has begun to wait. */
    void waits(String barrier, int parties, BarrierArrival arrival) {
        check(barrier, parties, arrival, known.lostParty(barrier, parties));
    }

    /** A barrier has opened for these parties. */
    void passed(String barrier, List<BarrierArrival> arrivals) {
        List<MemberId> parties = arrivals.stream().map(BarrierArrival::member).toList();
        if (parties.contains(self)) {
            known.passed(barrier, parties);
        }
    }

    /** An arrival was withdrawn. Returns the rejection for its caller, if the reason is a lost party. */
    Optional<Outcome<BarrierResult>> withdrawn(BarrierArrival arrival) {
        Loss loss = losses.get(arrival);
        if (loss == null || !arrival.hasCaller()) {
            return Optional.empty();
        }
        known.reported(loss.barrier(), loss.parties(), self.name());
        return Optional.of(new Outcome.Rejected<>(
                MemoryError.PARTY_LEFT,
                "member '" + loss.member().name() + "' left the group, and "
                        + (loss.isCertain() ? "was" : "may have been") + " a party of barrier '" + loss.barrier()
                        + "': arrive again to wait for the missing parties"));
    }

    /** An arrival no longer waits. */
    void forget(BarrierArrival arrival) {
        losses.remove(arrival);
    }

    /** The timer has expired. */
    void alarm() {
        isTimerSet = false;
        losses.replaceAll((arrival, loss) -> loss.secondsLeft() == 0 ? loss : schedule(arrival, loss.aSecondLater()));
    }

    private void check(String barrier, int parties, BarrierArrival arrival, Optional<MemberId> lost) {
        if (!arrival.hasCaller()) {
            return;
        }
        if (lost.isPresent()) {
            losses.put(arrival, schedule(arrival, new Loss(barrier, parties, lost.get(), true, 0)));
        } else if (!losses.containsKey(arrival)) {
            // A timer that is already set expires in less than a second.
            int seconds = GRACE_SECONDS + (isTimerSet ? 1 : 0);
            known.possiblyLostParty(barrier, parties)
                    .ifPresent(member ->
                            losses.put(arrival, schedule(arrival, new Loss(barrier, parties, member, false, seconds))));
        }
    }

    private Loss schedule(BarrierArrival arrival, Loss loss) {
        if (loss.secondsLeft() == 0) {
            context.submitUntilOrdered(RequestCodec.abandon(loss.barrier(), arrival.index()));
        } else if (!isTimerSet) {
            isTimerSet = true;
            context.callAfter(TimeUnit.SECONDS.toNanos(1), 0);
        }
        return loss;
    }
}
