package org.consort.launcher.migration;

import java.util.List;
import java.util.Set;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/** The part of a replication algorithm of format 1 that decides which calls and changes become the service's state. */
interface OldAlgorithm {

    void restore(ByteReader in);

    /** Returns false if the call was refused. */
    boolean order(OldCall call);

    /** Applies a message of a serving replica. Returns the replicas that it has shown to be too slow. */
    List<MemberId> receive(MemberId sender, ByteReader message, long index);

    /** Called when the serving replicas or the members have changed. */
    void changed(List<MemberId> serving, List<MemberId> present, long index);

    /** Returns the indexes of the calls that were accepted, but have had no effect yet. */
    Set<Long> unexecuted();
}
