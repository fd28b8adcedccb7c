package org.consort.testkit.check;

import java.util.Optional;

/**
 * Checks that the group recovers after the last fault. All live members must form one view and deliver their submissions, unless the policy
 * requires them to block.
 */
public final class Liveness implements Property {

    @Override
    public Optional<String> violation(History history) {
        return history.all(Event.Stood.class).stream()
                .filter(stood -> stood.rest() == Event.Rest.RESTLESS)
                .findFirst()
                .map(stood -> stood.at() + " does not become quiescent: " + stood.how());
    }
}
