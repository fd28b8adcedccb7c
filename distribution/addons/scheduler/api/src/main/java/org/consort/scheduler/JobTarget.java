package org.consort.scheduler;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Member;

/**
 * The members at which a job may run.
 *
 * @param member the name of the only member; empty for any
 * @param properties properties that the member must have, for example {@code role → worker}
 */
public record JobTarget(Optional<String> member, Map<String, String> properties) {

    /** Any member. */
    public static final JobTarget ANY = new JobTarget(Optional.empty(), Map.of());

    /** Copies the map. */
    public JobTarget {
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    /** The member of this name. */
    public static JobTarget member(String name) {
        return new JobTarget(Optional.of(name), Map.of());
    }

    /** The members with these properties. */
    public static JobTarget having(Map<String, String> properties) {
        return new JobTarget(Optional.empty(), properties);
    }

    /** Whether the job may run at this member. */
    public boolean allows(Member candidate) {
        return member.map(candidate.name()::equals).orElse(true)
                && candidate.properties().entrySet().containsAll(properties.entrySet());
    }
}
