package org.consort.testkit.check;

import java.util.Optional;

/**
 * Checks that the group recovers after the last fault. All live members must form one view and deliver their
 * submissions, unless the policy requires them to block.
 */
public final class Liveness implements Property {

    @Override
    public Optional<String> violation(History history) {
        return history.all(Event.FinalState.class).stream()
                .filter(finalState -> finalState.status() == Event.Status.UNSETTLED)
                .findFirst()
                .map(finalState -> finalState.at() + " does not become quiescent: " + finalState.how());
    }
}
