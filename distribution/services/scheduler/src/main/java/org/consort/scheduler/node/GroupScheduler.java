package org.consort.scheduler.node;

import java.io.IOException;
import java.util.List;
import org.consort.Group;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.process.OrphanReaper;
import org.consort.scheduler.process.ProcessTree;

/** The scheduler of a group at this member. */
final class GroupScheduler implements AutoCloseable {

    private final JobRunner runner;
    private final SchedulerApi api;
    private final OrphanReaper reaper;
    private final List<Registration> registrations;

    /**
     * Opens the scheduler. First ends the processes that a killed container has left behind, then starts jobs.
     *
     * @param home of this container, which no other container uses
     * @throws IOException if no process can be started
     * @throws IllegalArgumentException if the group has no database
     */
    GroupScheduler(Group group, String home, Capacity capacity) throws IOException {
        JobTable table = new JobTable(group.get(Database.class));
        ProcessTree tree = new ProcessTree(home + "//").of(group.name());
        tree.kill();
        reaper = tree.startReaper();
        runner = new JobRunner(group, table, tree, capacity);
        api = new SchedulerApi(table, runner, group);
        registrations = List.of(table.watch(runner), group.listen(runner));
    }

    Scheduler api() {
        return api;
    }

    void resize(Capacity capacity) {
        runner.resize(capacity);
    }

    /** Ends all jobs that run at this member. */
    @Override
    public void close() throws IOException {
        registrations.forEach(Registration::close);
        api.close();
        runner.close();
        reaper.close();
    }
}
