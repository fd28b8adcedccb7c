package org.consort.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.testkit.check.ViewSegment.ViewId;

/** Checks that a reliable or atomic submission is delivered in the same view at every process that delivers it. */
public final class SameView implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (history.isDivergent()) {
            return Optional.empty();
        }
        Map<SubmissionTag, ViewSegment> where = new HashMap<>();
        for (ViewSegment segment : history.segments()) {
            if (segment.view().isEmpty()) {
                continue;
            }
            for (Event.Delivered d : segment.deliveries()) {
                ViewSegment other = where.putIfAbsent(d.tag(), segment);
                if (d.tag().level() != Delivery.BEST_EFFORT
                        && other != null
                        && !other.id().equals(segment.id())) {
                    return Optional.of(d.tag() + " was delivered in view " + name(other) + " at " + other.at()
                            + " but in view " + name(segment) + " at " + segment.at());
                }
            }
        }
        return Optional.empty();
    }

    private static String name(ViewSegment segment) {
        return segment.id().map(ViewId::toString).orElse("none");
    }
}
