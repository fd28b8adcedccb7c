package org.consort.services.replication;

import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.osgi.service.component.annotations.Component;

/** Active replication: every object executes every call, in the order of the log, and members compare the results. */
@Component(service = ReplicationAlgorithm.class, property = ReplicationAlgorithm.PROPERTY + "=" + ActiveAlgorithm.NAME)
public final class ActiveAlgorithm implements ReplicationAlgorithm {

    /** The name of the algorithm. */
    static final String NAME = "active";

    /** Called by the service runtime or the service loader. */
    public ActiveAlgorithm() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public Replication create(ReplicationContext context) {
        return new ActiveReplication(context);
    }
}
