package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.consort.Group;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.internal.Daemons;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.process.OrphanReaper;
import org.consort.scheduler.process.ProcessTree;

/** The scheduler of a group at this member. */
final class GroupScheduler implements AutoCloseable {

    private final JobRunner runner;
    private final SchedulerApi api;
    private final CheckpointReplicator replicator;
    private final OrphanReaper reaper;
    private final List<Registration> registrations;

    /**
     * Opens the scheduler. First ends the processes that a killed container has left behind, then starts jobs.
     *
     * @param home of this container, which no other container uses
     * @param data the absolute path of the container's private directory for data
     * @throws IOException if no process can be started
     * @throws IllegalArgumentException if the group has no database
     */
    GroupScheduler(Group group, String home, Path data, Capacity capacity) throws IOException {
        JobTable table = new JobTable(group.get(Database.class));
        ProcessTree tree = new ProcessTree(home + "//").of(group.name());
        tree.kill();
        Path attempts = data.resolve("attempts-" + group.name());
        JobSlot.cleanUp(attempts);
        CheckpointStore store = new CheckpointStore(data.resolve("checkpoints-" + group.name()));
        store.reserve(capacity.reserveBytes());
        reaper = tree.startReaper();
        replicator = new CheckpointReplicator(group, table, store);
        ExecutorService workers = Executors.newCachedThreadPool(task -> Daemons.create(task, "consort-job-attempt"));
        runner = new JobRunner(new JobSlot.Context(group, table, tree, attempts, replicator, workers), capacity);
        api = new SchedulerApi(table, runner, group);
        registrations = List.of(
                group.subject(RemoteShellServer.SUBJECT).registerReceiver(runner::receive),
                table.watch(runner),
                table.offers().watch(runner::wake),
                group.listen(runner));
    }

    Scheduler api() {
        return api;
    }

    void resize(Capacity capacity) {
        replicator.store().reserve(capacity.reserveBytes());
        runner.resize(capacity);
    }

    /** See {@link JobRunner#refusal}. */
    Optional<String> refusal() {
        return runner.refusal();
    }

    /** Ends all jobs that run at this member. */
    @Override
    public void close() throws IOException {
        registrations.forEach(Registration::close);
        api.close();
        replicator.close();
        runner.close();
        reaper.close();
    }
}
