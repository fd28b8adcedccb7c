package org.consort;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A member of a group, as a view records it.
 *
 * @param ordinal number that the group gave this member when it joined. Ordinals are never reused in a log, and an
 *     older member has a smaller ordinal
 * @param id name and incarnation
 * @param addresses where the member can be reached, by the name of the transport, for example {@code tcp →
 *     127.0.0.1:7800}
 * @param properties properties that the member has announced; a {@link org.consort.control.Condition} can select
 *     members by them
 */
public record Member(int ordinal, MemberId id, Map<String, String> addresses, Map<String, String> properties) {

    /** Copies the maps and sorts them, so that every member iterates over a view in the same order. */
    public Member {
        addresses = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(addresses)));
        properties = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(properties)));
    }

    /** The stable name of the node. */
    public String name() {
        return id.name();
    }

    @Override
    public String toString() {
        return id + "/" + ordinal;
    }
}
