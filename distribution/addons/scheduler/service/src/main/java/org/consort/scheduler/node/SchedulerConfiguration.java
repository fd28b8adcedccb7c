package org.consort.scheduler.node;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The configuration of a group's scheduler at this node, for the console. */
@ObjectClassDefinition(
        name = "Consort job scheduler",
        description = "Runs commands that any member of a group submits. See docs/guide/scheduler.md.")
@interface SchedulerConfiguration {

    @AttributeDefinition(description = "Name of the group whose jobs this scheduler runs")
    String group();

    @AttributeDefinition(
            description =
                    "Maximum number of jobs that run on this node at once; 0 for none. Default: one per processor",
            required = false)
    int slots();

    @AttributeDefinition(description = "Whether to run jobs even if the group's security level is none")
    boolean unprotected() default false;

    @AttributeDefinition(description = "Whether to run jobs even if they can't get namespaces")
    boolean uncontained() default false;

    @AttributeDefinition(
            description = "Number of finished jobs without files that the group keeps",
            min = "1",
            max = "2000")
    int history() default 1000;

    @AttributeDefinition(description = "Disk space that the files of jobs leave free, in bytes", min = "0")
    long disk_reserve_bytes() default Capacity.RESERVE_BYTES;

    @AttributeDefinition(description = "Size of the largest input that this node accepts, in bytes", min = "0")
    long input_limit_bytes() default Capacity.INPUT_BYTES;

    @AttributeDefinition(
            description = "How long a job waits for a member that was excluded because it was silent",
            min = "0",
            max = "3600000")
    long absence_timeout_ms() default Capacity.ABSENCE_MILLIS;
}
