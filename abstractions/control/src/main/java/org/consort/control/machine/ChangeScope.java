package org.consort.control.machine;

import java.util.Collections;
import java.util.Set;

/**
 * What a change, or one of its steps, touches.
 *
 * @param type its type
 * @param resources names of the resources that it touches, in one namespace for all types; empty for everything of its
 *     type
 */
record ChangeScope(String type, Set<String> resources) {

    ChangeScope {
        resources = Set.copyOf(resources);
    }

    static ChangeScope whole(String type) {
        return new ChangeScope(type, Set.of());
    }

    boolean conflictsWith(ChangeScope other) {
        boolean wholeType = resources.isEmpty() || other.resources.isEmpty();
        return wholeType && type.equals(other.type) || !Collections.disjoint(resources, other.resources);
    }
}
