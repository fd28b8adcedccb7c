package org.consort.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.scheduler.Scheduler;

/** The current job schedulers of this node, by the names of their groups. Thread-safe. */
final class SchedulerTracker {

    private final Map<String, Scheduler> all = new ConcurrentHashMap<>();

    void add(String group, Scheduler scheduler) {
        all.put(group, scheduler);
    }

    void remove(Scheduler scheduler) {
        all.values().remove(scheduler);
    }

    /**
     * The scheduler of a group.
     *
     * @throws Problem if this node has none for the group; its text says how to configure one
     */
    Scheduler of(String group) {
        Scheduler found = all.get(group);
        if (found == null) {
            throw new Problem(
                    Problem.NOT_FOUND,
                    "no-scheduler",
                    "this node has no job scheduler for group '" + group
                            + "': to add one, create etc/org.consort.scheduler-" + group + ".cfg with 'group = " + group
                            + "' (and 'slots = 0' to run no jobs here). It is available while the node is in the group");
        }
        return found;
    }
}
