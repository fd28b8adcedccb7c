package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.DirectMessage;
import org.consort.MemberId;
import org.consort.scheduler.Job;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.scheduler.process.ExitStatus;
import org.consort.scheduler.process.ProcessTree;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Runs the commands of a {@link RemoteShellClient} in the slots that this member has reserved for its job. It uses the job as it was when this member
 * checked its submitter, because any member can rewrite the row. Runs on the thread of the {@link JobRunner}.
 */
final class RemoteShellServer {

    static final String SUBJECT = "consort.scheduler.shell";

    /** The exit code if the command has none, as in {@code ssh}. */
    static final int FAILURE = 255;

    private static final int MAX_COMMANDS = 1024;

    private record Reservation(VersionedJob queued, Map<CommandProcess, CompletableFuture<ExitStatus>> commands) {

        int attempt() {
            return JobLifecycle.starts(queued.job()) + 1;
        }

        CompletableFuture<Void> endCommands() {
            commands.keySet().forEach(command -> command.end("its attempt has ended"));
            return CompletableFuture.allOf(commands.values().toArray(CompletableFuture<?>[]::new));
        }
    }

    private final ProcessTree tree;
    private final Path folder;
    private final Map<String, Reservation> reservations = new HashMap<>();
    private long started;

    RemoteShellServer(ProcessTree tree, Path folder) {
        this.tree = tree;
        this.folder = folder;
    }

    /** A request to run a line, whose reply has the exit code and the output. Without a line, it ends all commands of the attempt. */
    static ByteBuffer request(Job job, Optional<String> line) {
        Job.Attempt attempt = job.attempt().orElseThrow();
        ByteWriter out =
                new ByteWriter().putText(job.id()).putInt(attempt.number()).putLong(attempt.token());
        line.ifPresent(out::putText);
        return ByteBuffer.wrap(out.toBytes());
    }

    /** Accepts commands for the next attempt of a job. They may arrive before this member has seen it start. */
    void expect(VersionedJob queued) {
        reservations.putIfAbsent(queued.id(), new Reservation(queued, new HashMap<>()));
    }

    /** Ends the commands of attempts that are over. */
    void retain(JobBoard board, MemberId self) {
        reservations.values().removeIf(each -> {
            boolean isOver = board.get(each.queued().id())
                    .filter(now -> now.revision() == each.queued().revision()
                            || JobLifecycle.slotsAt(now.job(), self) > 0
                                    && JobLifecycle.starts(now.job()) == each.attempt())
                    .isEmpty();
            if (isOver) {
                var unused = each.endCommands();
            }
            return isOver;
        });
    }

    boolean isIdle() {
        return reservations.isEmpty();
    }

    /** Forgets all jobs, after their processes were killed. */
    void clear() {
        reservations.clear();
    }

    /** Answers a member that may have commands run here. */
    void receive(DirectMessage request) {
        try {
            ByteReader in = ByteReader.of(request.payload());
            Reservation reservation = reservations.get(in.getText());
            if (reservation == null || reservation.attempt() != in.getInt()) {
                request.reject("it has no slot for this attempt");
                return;
            }
            Job job = JobLifecycle.written(
                    JobLifecycle.begun(reservation.queued().job(), request.sender(), JobTable.now()), in.getLong());
            CompletableFuture<ByteBuffer> reply = in.hasRemaining()
                    ? run(reservation, job, in.getText()).thenApply(RemoteShellServer::reply)
                    : reservation.endCommands().thenApply(ended -> ByteBuffer.allocate(0));
            var unused = reply.whenComplete((bytes, failure) -> {
                if (failure == null) {
                    request.reply(bytes);
                } else {
                    request.reject(failure.toString());
                }
            });
        } catch (MalformedException e) {
            request.reject(e.getMessage());
        }
    }

    private CompletableFuture<ExitStatus> run(Reservation reservation, Job job, String line) {
        String name = "shell-" + ++started;
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        reservation.commands().values().removeIf(CompletableFuture::isDone);
        try {
            if (reservation.commands().size() >= MAX_COMMANDS) {
                throw new IOException("the job already runs " + MAX_COMMANDS + " commands on this member");
            }
            // Daemons of Open MPI crash if two on one host share their session directory.
            String session = Files.createDirectories(folder.resolve(name)).toString();
            Invocation shell = new Invocation(
                    List.of("/bin/sh", "-c", line),
                    Map.of("OMPI_MCA_orte_tmpdir_base", session, "PRTE_MCA_prte_tmpdir_base", session));
            CommandProcess command =
                    CommandProcess.begin(job, shell, tree.of(job.id()).of(name), ended);
            reservation.commands().put(command, ended);
        } catch (IOException e) {
            ended.complete(ExitStatus.because("could not be started: " + e.getMessage()));
        }
        return ended.whenComplete((status, failure) -> JobSlot.cleanUp(folder.resolve(name)));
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
