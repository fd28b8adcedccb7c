package org.consort.testkit.check;

import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;

/**
 * The messages that one process delivered in one view.
 *
 * @param view the view; empty for entries delivered at the end of a state transfer, before the process learns of its
 *     first view
 * @param next the view that the process installed after this view; empty if it installed none
 * @param ended true if the process stopped in this segment
 */
public record ViewSegment(
        MemberId at, Optional<View> view, List<Event.Delivered> deliveries, Optional<View> next, boolean ended) {

    /** Identifies a view among all views of a run. */
    public record ViewId(long timeline, long number) {

        /** Returns the ID of a view. */
        public static ViewId of(View view) {
            return new ViewId(view.timeline(), view.number());
        }
    }

    /** The ID of the view. */
    public Optional<ViewId> id() {
        return view.map(ViewId::of);
    }

    /** The ID of the next view. */
    public Optional<ViewId> nextId() {
        return next.map(ViewId::of);
    }

    /** Returns the atomic deliveries, which are the deliveries that are part of the log. */
    public List<Event.Delivered> atomic() {
        return deliveries.stream()
                .filter(d -> d.tag().level() == Delivery.ATOMIC)
                .toList();
    }
}
