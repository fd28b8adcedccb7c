package org.consort.scheduler.node;

import org.consort.scheduler.Job;

/**
 * A job and its revision.
 *
 * @param revision of the write that produced this state. A change of the job has to name it, and is refused if another
 *     change came first
 */
record VersionedJob(Job job, long revision) {

    String id() {
        return job.id();
    }
}
