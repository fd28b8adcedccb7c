package org.consort.services.replication;

import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.osgi.service.component.annotations.Component;

/**
 * Hot standby: the longest-serving replica executes the calls. It writes the results and the change of the state to the
 * log before a caller gets an answer.
 */
@Component(
        service = ReplicationAlgorithm.class,
        property = ReplicationAlgorithm.PROPERTY + "=" + HotStandbyAlgorithm.NAME)
public final class HotStandbyAlgorithm implements ReplicationAlgorithm {

    /** The name of the algorithm. */
    static final String NAME = "hot-standby";

    /** Called by the service runtime or the service loader. */
    public HotStandbyAlgorithm() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isActive() {
        return false;
    }

    @Override
    public Replication create(ReplicationContext context) {
        return new HotStandbyReplication(context);
    }
}
