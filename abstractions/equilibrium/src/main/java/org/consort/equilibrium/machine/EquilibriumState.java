package org.consort.equilibrium.machine;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The agreements of a group at one member, and the view to which their reports belong. Changed on the group's thread;
 * any thread may look up names.
 */
final class EquilibriumState {

    private final Map<Long, AgreementState> byId = new TreeMap<>();
    private final Map<String, AgreementState> byName = new ConcurrentSkipListMap<>();
    private long view;

    /** Index of the view to which the reports belong; 0 before the first view. */
    long view() {
        return view;
    }

    void view(long index) {
        view = index;
    }

    /** Returns the agreements by name. May be called on any thread. */
    Map<String, AgreementState> byName() {
        return Collections.unmodifiableMap(byName);
    }

    Optional<AgreementState> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<AgreementState> get(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns all agreements in the order in which they were opened. */
    Collection<AgreementState> all() {
        return byId.values();
    }

    void add(AgreementState agreement) {
        byId.put(agreement.log().id(), agreement);
        byName.put(agreement.log().name(), agreement);
    }

    void remove(AgreementState agreement) {
        byId.remove(agreement.log().id());
        byName.remove(agreement.log().name());
    }
}
