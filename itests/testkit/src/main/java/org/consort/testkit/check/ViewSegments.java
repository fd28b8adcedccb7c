package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.View;

/** Splits the events of one process into one segment per view. */
final class ViewSegments {

    private final MemberId at;
    private final List<ViewSegment> done = new ArrayList<>();
    private List<Event.Delivered> deliveries = new ArrayList<>();
    private Optional<View> view = Optional.empty();
    private boolean ended;

    ViewSegments(MemberId at) {
        this.at = at;
    }

    void take(Event event) {
        if (event instanceof Event.Delivered delivered) {
            deliveries.add(delivered);
        } else if (event instanceof Event.Adopted && view.isEmpty()) {
            // If the sponsor of the first state transfer died, a second transfer replaces it. Discard the deliveries
            // that followed the first transfer.
            deliveries = new ArrayList<>();
        } else if (event instanceof Event.Installed installed) {
            cut(installed.view());
        } else if (event instanceof Event.Began began) {
            cut(began.view());
        } else if (event instanceof Event.Ended) {
            ended = true;
        }
    }

    List<ViewSegment> finish() {
        close(Optional.empty());
        return done;
    }

    private void cut(View next) {
        close(Optional.of(next));
        view = Optional.of(next);
        deliveries = new ArrayList<>();
    }

    private void close(Optional<View> next) {
        if (view.isPresent() || !deliveries.isEmpty()) {
            done.add(new ViewSegment(at, view, deliveries, next, ended));
        }
    }
}
