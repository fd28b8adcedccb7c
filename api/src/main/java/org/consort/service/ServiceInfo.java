package org.consort.service;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/** Information about a service at this member. */
public final class ServiceInfo {

    /** The role of a member for a service. */
    public enum Role {
        /** The member's object serves calls. */
        READY,
        /** The member's object is waiting for a checkpoint, or is loading the state. */
        LOADING,
        /** The member's object was unregistered, and the member is writing the object's last checkpoint. */
        SAVING,
        /**
         * The member's object executes no calls, because the objects of another {@linkplain ServiceBuilder#release
         * release} are serving.
         */
        STANDBY
    }

    /** A member that replicates a service. */
    public static final class Replica {

        private final MemberId member;
        private final Role role;
        private final String release;
        private final Map<String, Object> properties;

        /** Copies the properties. */
        @Provisional
        public Replica(MemberId member, Role role, String release, Map<String, Object> properties) {
            this.member = member;
            this.role = role;
            this.release = release;
            this.properties = Map.copyOf(properties);
        }

        /** Returns the member that hosts this replica. */
        public MemberId member() {
            return member;
        }

        /** The member's role. */
        public Role role() {
            return role;
        }

        /**
         * The {@linkplain ServiceBuilder#release release} of the member's object; empty if the service is stateless.
         */
        public String release() {
            return release;
        }

        /** The properties with which the member's object was registered; empty if it has none. */
        public Map<String, Object> properties() {
            return properties;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Replica that
                    && member.equals(that.member)
                    && role == that.role
                    && release.equals(that.release)
                    && properties.equals(that.properties);
        }

        @Override
        public int hashCode() {
            return Objects.hash(member, role, release, properties);
        }

        @Override
        public String toString() {
            return "Replica[member=%s, role=%s, release=%s, properties=%s]"
                    .formatted(member, role, release, properties);
        }
    }

    private final String name;
    private final String algorithm;
    private final List<String> interfaces;
    private final long generation;
    private final List<Replica> replicas;
    private final long calls;
    private final long mismatches;
    private final String detail;

    /** Copies the lists. */
    @Provisional
    public ServiceInfo(
            String name,
            String algorithm,
            List<String> interfaces,
            long generation,
            List<Replica> replicas,
            long calls,
            long mismatches,
            String detail) {
        this.name = name;
        this.algorithm = algorithm;
        this.interfaces = List.copyOf(interfaces);
        this.generation = generation;
        this.replicas = List.copyOf(replicas);
        this.calls = calls;
        this.mismatches = mismatches;
        this.detail = detail;
    }

    /** The service's name. */
    public String name() {
        return name;
    }

    /** The name of the service's replication algorithm. */
    public String algorithm() {
        return algorithm;
    }

    /** The names of the service's interfaces. */
    public List<String> interfaces() {
        return interfaces;
    }

    /**
     * Returns the log index at which the service was bootstrapped. The value changes if the service is bootstrapped
     * again.
     */
    public long generation() {
        return generation;
    }

    /**
     * Returns the members that have an object of this service. The serving replicas come first, starting with the one
     * that has served longest.
     */
    public List<Replica> replicas() {
        return replicas;
    }

    /** Number of calls that this member has seen. */
    public long calls() {
        return calls;
    }

    /** How often a replica was ejected because its results differed, as far as this member has seen. */
    public long mismatches() {
        return mismatches;
    }

    /**
     * Returns a message for operators that explains why this node's object is not serving, or which call has stalled
     * it. The message is empty if there is no such problem.
     */
    public String detail() {
        return detail;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceInfo that
                && name.equals(that.name)
                && algorithm.equals(that.algorithm)
                && interfaces.equals(that.interfaces)
                && generation == that.generation
                && replicas.equals(that.replicas)
                && calls == that.calls
                && mismatches == that.mismatches
                && detail.equals(that.detail);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, algorithm, interfaces, generation, replicas, calls, mismatches, detail);
    }

    @Override
    public String toString() {
        return "ServiceInfo[name=%s, algorithm=%s, interfaces=%s, generation=%s, replicas=%s, calls=%s, mismatches=%s, detail=%s]"
                .formatted(name, algorithm, interfaces, generation, replicas, calls, mismatches, detail);
    }
}
