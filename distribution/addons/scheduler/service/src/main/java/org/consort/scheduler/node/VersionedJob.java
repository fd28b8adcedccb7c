package org.consort.scheduler.node;

import org.consort.scheduler.Job;

/**
 * A job and its revision.
 *
 * @param revision the revision of the write that produced this state. A change of the job is conditional on this
 *     revision, and is rejected if another change came first
 */
record VersionedJob(Job job, long revision) {

    String id() {
        return job.id();
    }
}
