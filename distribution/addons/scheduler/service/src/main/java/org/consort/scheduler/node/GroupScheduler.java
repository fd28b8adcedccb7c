package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.process.Containment;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/** Runs the job scheduler of one group on this member. */
final class GroupScheduler implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(GroupScheduler.class);
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final JobSlot.Context context;
    private final Duties duties;
    private final JobRunner runner;
    private final SchedulerApi api;
    private final List<Registration> registrations;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean hasSlots;

    /**
     * Opens the scheduler.
     *
     * @param data the absolute path of the container's private directory for data
     * @param secrets supplies additional paths that must be hidden from jobs
     * @throws IllegalArgumentException if the group has no database
     */
    GroupScheduler(Group given, Path data, Supplier<Set<Path>> secrets, Capacity capacity) throws IOException {
        // The scheduler's threads retry refused requests themselves, and have to watch their jobs meanwhile.
        Group group = given.nonBlocking();
        JobTable table = new JobTable(group);
        Path attempts = Files.createDirectories(data.resolve("attempts-" + group.name()));
        Path archives = data.resolve("checkpoints-" + group.name());
        CheckpointStore store = new CheckpointStore(archives);
        store.reserve(capacity.reserveBytes());
        // Hide the folders for attempts and archives explicitly, because either one may be a link to another disk.
        Containment containment = new Containment(
                attempts,
                () -> Stream.concat(secrets.get().stream(), Stream.of(data, attempts, archives))
                        .collect(Collectors.toSet()));
        containment.allowUncontained(capacity.uncontained());
        context = new JobSlot.Context(
                group,
                table,
                containment,
                new AttemptFolders(attempts),
                new DiskWatch(attempts, store),
                new CheckpointReplicator(group, table, store),
                Executors.newCachedThreadPool(task -> Daemons.create(task, "consort-job-attempt")));
        context.folders().deleteTemporaryFiles();
        duties = new Duties(context.workers());
        runner = new JobRunner(context, capacity, duties);
        api = new SchedulerApi(context, runner);
        resize(capacity);
        duties.start("the removal of old folders", this::sweep);
        duties.start("the watch of the disk", context.disk()::run);
        registrations = List.of(
                group.subject(RemoteShellServer.SUBJECT).registerReceiver(runner::receive),
                table.watch(runner),
                table.offers().watch(runner::wake),
                group.listen(runner));
    }

    private void sweep() {
        while (!Blocking.awaitUninterruptibly(closed, SWEEP_NANOS)) {
            if (context.group().state() == Group.State.ACTIVE) {
                context.folders()
                        .sweep(
                                context.table(),
                                context.replicator().store(),
                                context.group().self().name());
            }
        }
    }

    Scheduler api() {
        return api;
    }

    void resize(Capacity capacity) {
        context.replicator().store().reserve(capacity.reserveBytes());
        api.limitInput(capacity.inputBytes());
        context.containment().allowUncontained(capacity.uncontained());
        runner.resize(capacity);
        hasSlots = capacity.slots() > 0;
        if (hasSlots) {
            context.disk().expectCommands();
            // Probe for namespace support now, so that the status shows the result before the first job runs.
            context.workers().execute(() -> {
                try {
                    context.containment().launcher();
                } catch (IOException | InterruptedException e) {
                    LOG.debug("there are no namespaces, or the first job tries again to find that out", e);
                }
            });
        }
    }

    /** Returns the reason why this node runs no jobs although it has slots, if any. */
    Optional<String> refusal() {
        return duties.failure()
                .or(runner::refusal)
                .or(() -> context.containment().refusal().filter(why -> hasSlots))
                .or(() -> context.disk().problem().map(why -> "its jobs are paused, because " + why));
    }

    /** See {@link JobRunner#heldJobs} and {@link Containment#limitation}. */
    Optional<String> limitation() {
        return runner.heldJobs().or(context.containment()::limitation);
    }

    /** See {@link JobRunner#handOver}. */
    Optional<String> handOver(Duration limit) {
        return runner.handOver(limit);
    }

    /** See {@link JobRunner#checkStop}. */
    List<String> checkStop() {
        return Blocking.join(runner.checkStop());
    }

    /** See {@link JobRunner#checkpointAges}. */
    Map<String, Double> checkpointAges() {
        return runner.checkpointAges();
    }

    /** Ends all jobs that run at this member, after a short hand-over. */
    @Override
    public void close() {
        runner.handOverQuickly();
        abort();
    }

    /** Kills all jobs that run at this member, and stops. */
    void abort() {
        if (closed.complete(null)) {
            registrations.forEach(Registration::close);
            api.close();
            runner.close();
            context.replicator().close();
        }
    }
}
