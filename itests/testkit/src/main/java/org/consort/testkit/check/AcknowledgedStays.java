package org.consort.testkit.check;

import java.util.Optional;
import java.util.TreeMap;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.Timelines;

/**
 * Checks that a durable group never overwrites an acknowledged submission: no later view has the same or a lower log
 * index. The check does not apply if an operator has forced the group in the meantime.
 */
public final class AcknowledgedStays implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (!history.rules().durable()) {
            return Optional.empty();
        }
        TreeMap<Long, Event.Settled> acknowledged = new TreeMap<>();
        for (Event event : history.events()) {
            if (event instanceof Event.Settled s
                    && s.tag().level() == Delivery.ATOMIC
                    && s.outcome() instanceof Outcome.Done<?> a) {
                acknowledged.put(a.receipt().index(), s);
            } else if (event instanceof Event.Began began) {
                // The first view of an incarnation must have a higher index than every submission that was acknowledged
                // before that incarnation started.
                Optional<String> lost = lost(began.view(), began, history, acknowledged);
                if (lost.isPresent()) {
                    return lost;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> lost(
            View view, Event.Began began, History history, TreeMap<Long, Event.Settled> acknowledged) {
        var behind = acknowledged.tailMap(view.index(), true).values().stream()
                .filter(s -> isBefore(s, view, history))
                .findFirst();
        return behind.map(s -> s.tag() + " was acknowledged as " + s.outcome() + ", but " + began.at()
                + " began in view " + view.number() + " at index " + view.index());
    }

    private static boolean isBefore(Event.Settled settled, View view, History history) {
        Optional<View> of = viewAt(settled, history);
        boolean apart = of.isPresent() && areApartByForce(of.get().timeline(), view.timeline());
        return !apart && of.map(View::number).orElse(0L) < view.number();
    }

    /**
     * Returns true if the timelines differ and at least one of them was forced. The timeline that does not prevail
     * exists only until its members meet the other side.
     */
    private static boolean areApartByForce(long timeline, long other) {
        return timeline != other && Timelines.forces(timeline) + Timelines.forces(other) > 0;
    }

    /** Returns the view that the submitting member was in when it received the outcome. */
    private static Optional<View> viewAt(Event.Settled settled, History history) {
        Optional<View> view = Optional.empty();
        for (Event event : history.events()) {
            if (event == settled) {
                return view;
            }
            if (event.at().equals(settled.at()) && event instanceof Event.Began began) {
                view = Optional.of(began.view());
            } else if (event.at().equals(settled.at()) && event instanceof Event.Installed installed) {
                view = Optional.of(installed.view());
            }
        }
        return view;
    }
}
