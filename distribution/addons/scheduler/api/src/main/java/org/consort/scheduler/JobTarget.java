package org.consort.scheduler;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Member;

/**
 * The members at which a job may run.
 *
 * @param member the name of the only member that may run the job; empty for any member
 * @param properties properties that the member must have, for example {@code role → worker}
 */
public record JobTarget(Optional<String> member, Map<String, String> properties) {

    /** The target that lets a job run at any member. */
    public static final JobTarget ANY = new JobTarget(Optional.empty(), Map.of());

    /** Copies the map. */
    public JobTarget {
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    /** Returns a target that allows only the member with this name. */
    public static JobTarget member(String name) {
        return new JobTarget(Optional.of(name), Map.of());
    }

    /** Returns a target that allows the members with these properties. */
    public static JobTarget having(Map<String, String> properties) {
        return new JobTarget(Optional.empty(), properties);
    }

    /** Returns true if the job may run at the given member. */
    public boolean allows(Member candidate) {
        return member.map(candidate.name()::equals).orElse(true)
                && candidate.properties().entrySet().containsAll(properties.entrySet());
    }
}
