package org.consort.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.Receipt;

/**
 * Checks that outcomes are accurate. An acknowledged submission must be in the log at the position given by its
 * receipt, a submission that was not executed must not be in the log, and no submission may have two outcomes.
 */
public final class OutcomeTruth implements Property {

    @Override
    public Optional<String> violation(History history) {
        Map<SubmissionTag, Receipt> log = new HashMap<>();
        history.all(Event.Delivered.class).forEach(d -> log.put(d.tag(), new Receipt(d.epoch(), d.index())));
        Map<SubmissionTag, Outcome<?>> settled = new HashMap<>();
        for (Event.Settled s : history.all(Event.Settled.class)) {
            Outcome<?> before = settled.put(s.tag(), s.outcome());
            if (before != null) {
                return Optional.of(s.tag() + " was completed twice: " + before + ", then " + s.outcome());
            }
            Optional<Receipt> in = Optional.ofNullable(log.get(s.tag()));
            if (s.outcome() instanceof Outcome.NotExecuted && in.isPresent()) {
                return Optional.of(s.tag() + " was rejected, but is in the log at " + in.get());
            }
            boolean atomic = s.tag().level() == Delivery.ATOMIC;
            if (atomic
                    && s.outcome() instanceof Outcome.Done<?> a
                    && !in.equals(Optional.of(a.receipt()))
                    && !history.isDivergent()) {
                return Optional.of(s.tag() + " was acknowledged at " + a.receipt() + ", but is in the log "
                        + in.map(r -> "at " + r).orElse("nowhere"));
            }
        }
        return Optional.empty();
    }
}
