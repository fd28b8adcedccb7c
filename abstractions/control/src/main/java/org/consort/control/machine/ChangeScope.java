package org.consort.control.machine;

import java.util.ArrayList;
import java.util.List;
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

    /** Names a set of scopes in an index. */
    record Key(Kind kind, String name) {}

    enum Kind {
        /** All scopes of a type. */
        TYPE,
        /** The scopes that cover all resources of a type. */
        WHOLE_TYPE,
        /** The scopes that name a resource. */
        RESOURCE
    }

    /** Returns the sets that this scope belongs to. */
    List<Key> keys() {
        return resources.isEmpty() ? List.of(key(Kind.TYPE), key(Kind.WHOLE_TYPE)) : withResources(key(Kind.TYPE));
    }

    /** Returns the sets whose union consists of the scopes that overlap this one. */
    List<Key> overlappingKeys() {
        return resources.isEmpty() ? List.of(key(Kind.TYPE)) : withResources(key(Kind.WHOLE_TYPE));
    }

    private Key key(Kind kind) {
        return new Key(kind, type);
    }

    private List<Key> withResources(Key first) {
        List<Key> keys = new ArrayList<>(1 + resources.size());
        keys.add(first);
        resources.forEach(resource -> keys.add(new Key(Kind.RESOURCE, resource)));
        return keys;
    }
}
