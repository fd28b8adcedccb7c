package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.testkit.check.ViewSegment.ViewId;

/**
 * Checks uniform delivery. If any member delivers an atomic message in a view, every member of the next view must
 * deliver it before that view. This applies even if the first member crashes immediately afterwards. A reliable message
 * has the same guarantee if a member of the next view delivered it. At the end of a run, the guarantee also covers
 * every live member of the last view.
 */
public final class Uniformity implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (history.isDivergent()) {
            return Optional.empty();
        }
        Map<ViewId, List<ViewSegment>> byView = new HashMap<>();
        for (ViewSegment segment : history.segments()) {
            segment.id()
                    .ifPresent(id ->
                            byView.computeIfAbsent(id, k -> new ArrayList<>()).add(segment));
        }
        for (List<ViewSegment> segments : byView.values()) {
            Optional<String> missing = missing(segments, history.alive(), isSettled(history));
            if (missing.isPresent()) {
                return missing;
            }
        }
        return Optional.empty();
    }

    private static boolean isSettled(History history) {
        List<Event.FinalState> finalState = history.all(Event.FinalState.class);
        return !finalState.isEmpty() && finalState.stream().allMatch(s -> s.status() == Event.Status.SETTLED);
    }

    private static Optional<String> missing(List<ViewSegment> segments, Set<MemberId> alive, boolean settled) {
        Map<SubmissionTag, ViewSegment> owed = new HashMap<>();
        for (ViewSegment segment : segments) {
            for (Event.Delivered d : segment.deliveries()) {
                boolean survivor = segment.next().isPresent() || alive.contains(segment.at());
                if (d.tag().level() == Delivery.ATOMIC || survivor && d.tag().level() == Delivery.RELIABLE) {
                    owed.putIfAbsent(d.tag(), segment);
                }
            }
        }
        for (ViewSegment segment : segments) {
            if (segment.next().isPresent() || settled && alive.contains(segment.at())) {
                Map<SubmissionTag, ViewSegment> rest = new HashMap<>(owed);
                segment.deliveries().forEach(d -> rest.remove(d.tag()));
                if (!rest.isEmpty()) {
                    Map.Entry<SubmissionTag, ViewSegment> lost =
                            rest.entrySet().iterator().next();
                    return Optional.of(segment.at() + " continued from view "
                            + segment.id().orElseThrow() + " without " + lost.getKey() + ", which "
                            + lost.getValue().at() + " had delivered in it");
                }
            }
        }
        return Optional.empty();
    }
}
