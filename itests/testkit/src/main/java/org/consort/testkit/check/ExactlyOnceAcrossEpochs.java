package org.consort.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.MemberId;

/**
 * Checks that epochs never decrease, and that each submission is in the log in only one epoch, the same at all members.
 */
public final class ExactlyOnceAcrossEpochs implements Property {

    @Override
    public Optional<String> violation(History history) {
        Map<MemberId, Long> epochs = new HashMap<>();
        Map<SubmissionTag, Event.Delivered> first = new HashMap<>();
        for (ViewSegment segment : history.segments()) {
            for (Event.Delivered d : segment.deliveries()) {
                Long before = epochs.put(d.at(), d.epoch());
                if (before != null && before > d.epoch()) {
                    return Optional.of(d.at() + " went back from epoch " + before + " to " + d.epoch());
                }
                Event.Delivered other = first.putIfAbsent(d.tag(), d);
                boolean inLog = d.tag().level() == Delivery.ATOMIC && !history.isDivergent();
                if (inLog && other != null && (other.epoch() != d.epoch() || other.index() != d.index())) {
                    return Optional.of(d.tag() + " is in the log twice: at " + other.epoch() + ":" + other.index()
                            + " and at " + d.epoch() + ":" + d.index());
                }
            }
        }
        return Optional.empty();
    }
}
