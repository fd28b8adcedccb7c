package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.DirectMessage;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.scheduler.process.Containment;
import org.consort.scheduler.process.ExitStatus;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of a {@link RemoteShellClient} in the slots that this member has reserved for the client's job. It
 * uses the version of the job whose submitter this member has checked, because any member can rewrite the job's row
 * later. A repeated request is executed only once. Runs on the thread of the {@link JobRunner}.
 */
final class RemoteShellServer {

    static final String SUBJECT = "consort.scheduler.shell";

    /**
     * The exit code that is reported if the command has none. It is the code that {@code ssh} uses for its own errors.
     */
    static final int FAILURE = 255;

    private static final int MAX_COMMANDS = 1024;
    private static final String NO_SLOT = "it has no slot for this attempt";

    /** The type of a request. Each request begins with the job's id, the attempt's token, and the type. */
    enum Type {
        /**
         * Restores the job's directory from an archive, if there is one. The reply is empty on success, and otherwise
         * contains the error message.
         */
        PREPARE,
        /**
         * Waits until this member is stopping. The reply contains the milliseconds that jobs have to exit. The request
         * is rejected when the attempt ends at this member.
         */
        WATCH,
        /** Runs a shell command line. The reply contains the exit code and the output. */
        RUN,
        /** Ends all commands of the attempt, within the given number of milliseconds. */
        RELEASE
    }

    /** The execution of a request. If the request is repeated, only the latest repetition receives the reply. */
    private static final class Call {

        private final CompletableFuture<ByteBuffer> reply;
        private final AtomicReference<@Nullable DirectMessage> request = new AtomicReference<>();

        Call(CompletableFuture<ByteBuffer> reply) {
            this.reply = reply;
            reply.whenComplete((bytes, failure) -> answer());
        }

        void repeat(DirectMessage latest) {
            // Reject the earlier request. The sender has already abandoned it, and ignores the rejection.
            Optional.ofNullable(request.getAndSet(latest)).ifPresent(earlier -> earlier.reject("it was repeated"));
            if (reply.isDone()) {
                answer();
            }
        }

        private void answer() {
            DirectMessage latest = request.getAndSet(null);
            if (latest != null && reply.isCompletedExceptionally()) {
                latest.reject(NO_SLOT);
            } else if (latest != null) {
                latest.reply(Blocking.join(reply).duplicate());
            }
        }
    }

    private static final class Reservation {

        final VersionedJob queued;
        final Map<Type, Call> steps = new EnumMap<>(Type.class);
        final TreeMap<Long, Call> commands = new TreeMap<>();

        /** Completes with the grace period when the commands must end. */
        final CompletableFuture<Duration> end = new CompletableFuture<>();

        final Set<CommandProcess> processes = ConcurrentHashMap.newKeySet();

        /** The token of the attempt; 0 until it is known. */
        long token;

        /**
         * The number of the oldest command that the client still waits for. The client has the replies to all earlier
         * commands.
         */
        long oldestCommand;

        Reservation(VersionedJob queued) {
            this.queued = queued;
        }

        CompletableFuture<Void> endCommands(Duration grace) {
            end.complete(grace);
            processes.forEach(process -> process.end("its attempt has ended", grace));
            return CompletableFuture.allOf(
                    commands.values().stream().map(call -> call.reply).toArray(CompletableFuture<?>[]::new));
        }

        CompletableFuture<Void> giveUp() {
            steps.values().forEach(call -> call.reply.cancel(false));
            return endCommands(Duration.ZERO);
        }
    }

    private final JobSlot.Context context;
    private final Map<String, Reservation> reservations = new HashMap<>();

    RemoteShellServer(JobSlot.Context context) {
        this.context = context;
    }

    static ByteWriter request(Job job, Type type) {
        return new ByteWriter()
                .putText(job.id())
                .putLong(job.attempt().orElseThrow().token())
                .putByte(type.ordinal());
    }

    static ByteBuffer prepare(Job job, Optional<Manifest> source) {
        ByteWriter out = request(job, Type.PREPARE);
        source.ifPresent(archive -> archive.write(out));
        return out.buffer();
    }

    static ByteBuffer run(Job job, long number, long oldestUnanswered, String line) {
        return request(job, Type.RUN)
                .putLong(number)
                .putLong(oldestUnanswered)
                .putText(line)
                .buffer();
    }

    /**
     * Starts to accept commands for the next attempt of a job. The commands may arrive before this member has seen the
     * attempt start.
     */
    void expect(VersionedJob queued) {
        reservations.putIfAbsent(queued.id(), new Reservation(queued));
    }

    /** Removes the reservations of attempts that have ended, and kills their commands. */
    void retain(JobBoard board, String self) {
        reservations.values().removeIf(each -> {
            Optional<VersionedJob> now = board.get(each.queued.id());
            if (now.isPresent()
                    && each.token == 0
                    && JobLifecycle.slotsAt(now.get().job(), self) > 0) {
                each.token = now.get().job().attempt().orElseThrow().token();
            }
            boolean isOver = now.filter(job ->
                            job.revision() == each.queued.revision() || JobLifecycle.isRunning(job.job(), each.token))
                    .isEmpty();
            if (isOver) {
                each.giveUp();
            }
            return isOver;
        });
    }

    /** Returns the jobs that have reserved slots at this member, or are using them. */
    Set<String> jobs() {
        return Set.copyOf(reservations.keySet());
    }

    /** Returns the jobs that are running a command at this member. */
    Set<String> busyJobs() {
        return reservations.entrySet().stream()
                .filter(each -> !each.getValue().processes.isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * If this member is stopping, notifies the member that runs each attempt's main command. This also works while the
     * group is blocked.
     */
    void handOver(long stopMillis) {
        if (stopMillis > 0) {
            reservations.values().stream()
                    .flatMap(each -> Stream.ofNullable(each.steps.get(Type.WATCH)))
                    .forEach(watch -> watch.reply.complete(
                            new ByteWriter().putLong(stopMillis).buffer()));
        }
    }

    /** Kills all commands, and removes all reservations. The returned future completes when the commands have ended. */
    CompletableFuture<Void> clear() {
        CompletableFuture<Void> ended = CompletableFuture.allOf(
                reservations.values().stream().map(Reservation::giveUp).toArray(CompletableFuture<?>[]::new));
        reservations.clear();
        return ended;
    }

    /** Handles a request. The caller must have checked that the sender is allowed to run commands at this member. */
    void receive(DirectMessage request) {
        try {
            ByteReader in = ByteReader.of(request.payload());
            Reservation reservation = reservations.get(in.getText());
            long token = in.getCounter();
            if (reservation == null
                    || token <= reservation.queued.revision()
                    || reservation.token != 0 && reservation.token != token) {
                request.reject(NO_SLOT);
                return;
            }
            reservation.token = token;
            Job job = JobLifecycle.written(
                    JobLifecycle.begun(reservation.queued.job(), request.sender(), JobTable.now()), token);
            Type type = in.getEnum(Type.values());
            Call call = type == Type.RUN
                    ? command(reservation, job, in)
                    : reservation.steps.computeIfAbsent(type, first -> new Call(step(reservation, job, type, in)));
            call.repeat(request);
        } catch (MalformedException e) {
            request.reject(e.getMessage());
        }
    }

    private CompletableFuture<ByteBuffer> step(Reservation reservation, Job job, Type type, ByteReader in) {
        if (type == Type.PREPARE) {
            Optional<Manifest> source = in.hasRemaining() ? Optional.of(Manifest.read(in)) : Optional.empty();
            return CompletableFuture.supplyAsync(
                    () -> StandardCharsets.UTF_8.encode(restore(job, source)), context.workers());
        }
        return type == Type.RELEASE
                ? reservation
                        .endCommands(Duration.ofMillis(in.getLong(0, Integer.MAX_VALUE)))
                        .thenApply(ended -> ByteBuffer.allocate(0))
                : new CompletableFuture<>();
    }

    /** Restores the job's directory. Returns an error message, or an empty string on success. */
    private String restore(Job job, Optional<Manifest> source) {
        JobDirectory directory = context.folders().directory(job);
        try {
            Files.createDirectories(directory.path());
            if (source.isPresent()) {
                directory.restore(out -> context.replicator().read(source.get(), out));
            }
            return "";
        } catch (IOException | InterruptedException | RuntimeException e) {
            return JobDirectory.explain(e);
        }
    }

    private Call command(Reservation reservation, Job job, ByteReader in) {
        long number = in.getCounter();
        reservation.oldestCommand = Math.max(reservation.oldestCommand, in.getCounter());
        String line = in.getText();
        reservation.commands.headMap(reservation.oldestCommand).values().removeIf(call -> call.reply.isDone());
        Call known = reservation.commands.get(number);
        if (known != null) {
            return known;
        } else if (number < reservation.oldestCommand || reservation.end.isDone()) {
            return refusal("its attempt has ended");
        }
        boolean isFull = reservation.commands.values().stream()
                        .filter(call -> !call.reply.isDone())
                        .count()
                >= MAX_COMMANDS;
        Call call = isFull
                ? refusal("the job already runs " + MAX_COMMANDS + " commands on this member")
                : new Call(CompletableFuture.supplyAsync(
                        () -> reply(run(reservation, job, number, line)), context.workers()));
        reservation.commands.put(number, call);
        return call;
    }

    private static Call refusal(String why) {
        return new Call(CompletableFuture.completedFuture(reply(ExitStatus.because(why))));
    }

    private ExitStatus run(Reservation reservation, Job job, long number, String line) {
        Path scratch = context.folders().of(job).resolve("scratch-" + number);
        try {
            Containment.Launcher launcher = context.containment().launcher();
            // Give each command its own session directory, because Open MPI's daemons crash if two of them on one host
            // share that directory.
            String session = launcher.scratch(Files.createDirectories(scratch))
                    .resolve("tmp")
                    .toString();
            Invocation shell = new Invocation(
                    List.of("/bin/sh", "-c", line),
                    Map.of("OMPI_MCA_orte_tmpdir_base", session, "PRTE_MCA_prte_tmpdir_base", session),
                    context.folders().directory(job).path(),
                    scratch);
            CommandProcess command = CommandProcess.start(job, shell, launcher);
            reservation.processes.add(command);
            context.disk().add(command);
            if (reservation.end.isDone()) {
                command.end("its attempt has ended", Blocking.join(reservation.end));
            }
            ExitStatus status = Blocking.join(command.ended());
            reservation.processes.remove(command);
            return status;
        } catch (IOException | InterruptedException e) {
            return ExitStatus.because(JobDirectory.explain(e));
        } finally {
            AttemptFolders.delete(scratch);
        }
    }

    static ByteBuffer reply(ExitStatus status) {
        String why = status.why().isEmpty() ? "" : "consort-rsh: " + status.why() + "\n";
        return ByteBuffer.wrap(new ByteWriter()
                .putInt(status.exitCode().orElse(FAILURE))
                .putRaw(status.output().tail())
                .putRaw(why.getBytes(StandardCharsets.UTF_8))
                .toBytes());
    }
}
