package org.consort.control.machine;

import java.util.Collections;
import java.util.Set;

/**
 * The resources that a change, or one of its steps, touches. The scope determines which changes conflict.
 *
 * @param type the change type
 * @param resources the names of the resources, in one namespace for all types; an empty set means all resources of the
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
