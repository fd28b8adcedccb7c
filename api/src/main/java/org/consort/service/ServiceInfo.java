package org.consort.service;

import java.util.List;
import java.util.Map;
import org.consort.MemberId;

/**
 * A service as this member knows it.
 *
 * @param name its name
 * @param algorithm name of its data replication algorithm
 * @param interfaces names of its interfaces
 * @param generation the index at which it was founded; changes if its state was lost and it was founded anew
 * @param carriers the members that carry it, longest-serving first
 * @param calls number of calls that this member has seen
 * @param dissents how often a member's results differed from the majority's, as far as this member has seen
 * @param why why this node's object does not serve, or which call has stalled it, as a message for operators; otherwise empty
 */
public record ServiceInfo(
        String name,
        String algorithm,
        List<String> interfaces,
        long generation,
        List<Carrier> carriers,
        long calls,
        long dissents,
        String why) {

    /** The role of a member for a service. */
    public enum Role {
        /** Its object serves. */
        LIVE,
        /** It has the state, but no object at present. */
        DORMANT,
        /** It is fetching the state from another member. */
        FETCHING
    }

    /**
     * A member that carries a service.
     *
     * @param member the member
     * @param role its role
     * @param properties those with which its object was registered; empty if it has none
     */
    public record Carrier(MemberId member, Role role, Map<String, Object> properties) {

        /** Copies the properties. */
        public Carrier {
            properties = Map.copyOf(properties);
        }
    }

    /** Copies the lists. */
    public ServiceInfo {
        interfaces = List.copyOf(interfaces);
        carriers = List.copyOf(carriers);
    }
}
