package org.consort.service;

import java.util.List;
import java.util.Map;
import org.consort.MemberId;

/**
 * Information about a service at this member.
 *
 * @param name its name
 * @param algorithm name of its data replication algorithm
 * @param interfaces names of its interfaces
 * @param generation the index at which it was bootstrapped; changes if it is bootstrapped again
 * @param replicas the members that have an object: first those that serve, longest-serving first
 * @param calls number of calls that this member has seen
 * @param mismatches how often a replica was ejected because its results differed, as far as this member has seen
 * @param detail why this node's object does not serve, or which call has stalled it, as a message for operators;
 *     otherwise empty
 */
public record ServiceInfo(
        String name,
        String algorithm,
        List<String> interfaces,
        long generation,
        List<Replica> replicas,
        long calls,
        long mismatches,
        String detail) {

    /** The role of a member for a service. */
    public enum Role {
        /** Its object serves calls. */
        READY,
        /** Its object is waiting for a checkpoint, or is loading the state. */
        LOADING,
        /** Its object was withdrawn, and it is writing the object's last checkpoint. */
        SAVING,
        /** Its object executes no calls, because another {@linkplain ServiceBuilder#release release} serves. */
        STANDBY
    }

    /**
     * A member that replicates a service.
     *
     * @param member the member
     * @param role its role
     * @param release the {@linkplain ServiceBuilder#release release} of its object; empty unless the service is
     *     stateful and {@code active}
     * @param properties the properties with which its object was registered; empty if it has none
     */
    public record Replica(MemberId member, Role role, String release, Map<String, Object> properties) {

        /** Copies the properties. */
        public Replica {
            properties = Map.copyOf(properties);
        }
    }

    /** Copies the lists. */
    public ServiceInfo {
        interfaces = List.copyOf(interfaces);
        replicas = List.copyOf(replicas);
    }
}
