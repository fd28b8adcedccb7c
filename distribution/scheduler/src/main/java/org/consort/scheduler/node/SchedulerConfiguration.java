package org.consort.scheduler.node;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The configuration of a group's scheduler at this node, for the console. */
@ObjectClassDefinition(
        name = "Consort job scheduler",
        description = "Runs commands that any member of a group submits. See docs/scheduler.md.")
@interface SchedulerConfiguration {

    @AttributeDefinition(description = "Name of the group whose jobs they are")
    String group();

    @AttributeDefinition(
            description = "How many jobs run here at once; 0 for none. By default one a processor",
            required = false)
    int slots();

    @AttributeDefinition(description = "Whether jobs run here although the group is at the security level none")
    boolean unprotected() default false;

    @AttributeDefinition(description = "How many finished jobs the group remembers", min = "1", max = "2000")
    int history() default 1000;
}
