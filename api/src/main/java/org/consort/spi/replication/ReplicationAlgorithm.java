package org.consort.spi.replication;

/**
 * Creates a {@link Replication} for each service that uses the algorithm. It is an OSGi service with the property
 * {@code consort.replication} (its name), or is found by {@link java.util.ServiceLoader}, or is passed to
 * {@code Services.install}. Every member of a group must have the algorithms of its services, as it must have the
 * group's models. A member that lacks one can't be in the group.
 */
public interface ReplicationAlgorithm {

    /** The property of the OSGi service that contains the name. */
    String PROPERTY = "consort.replication";

    /** The name of the algorithm, which registrations and log entries contain. */
    String name();

    /**
     * Returns true if the algorithm calls {@link ReplicationContext#execute}, so that every replica executes the calls.
     * Its services then follow the same rules as {@code active} services: a replica writes a checkpoint when it stops,
     * only one release serves at a time, and a method can't call other services.
     */
    boolean isActive();

    /**
     * Creates the algorithm's state for one service at one member, for one incarnation of the member. It starts with an
     * empty state.
     */
    Replication create(ReplicationContext context);
}
