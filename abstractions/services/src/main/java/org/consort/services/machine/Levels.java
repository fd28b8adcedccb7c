package org.consort.services.machine;

/** The version levels of the services model. Each constant is the first level that has a feature. */
final class Levels {

    /** Calls have a {@link Stamp}, wait in order for a busy service, and run at one replica if they only read. */
    static final int STAMPED_CALLS = 1;

    /** The calls that may have ended a replica's process are discarded. */
    static final int DISCARDED_CALLS = 1;

    /** Only a deployment or an operator replaces the serving release; see {@link Deployments}. */
    static final int DEPLOYMENTS = 1;

    /** Only an operator brings an earlier release back at nodes with new names. */
    static final int SUCCESSORS = 2;

    /** The level of this version. */
    static final int LATEST = 2;

    private Levels() {}
}
