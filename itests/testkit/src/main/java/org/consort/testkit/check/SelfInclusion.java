package org.consort.testkit.check;

import java.util.Optional;

/** Checks that a process installs only views that contain it. */
public final class SelfInclusion implements Property {

    @Override
    public Optional<String> violation(History history) {
        for (ViewSegment segment : history.segments()) {
            boolean wrong = segment.view().isPresent() && !segment.view().get().contains(segment.at());
            if (wrong) {
                return Optional.of(segment.at() + " installed " + segment.view().get() + ", which it is not in");
            }
        }
        return Optional.empty();
    }
}
