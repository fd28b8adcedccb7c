package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.Outcome;
import org.consort.internal.Daemons;
import org.consort.internal.FullHeap;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.checkpoint.CheckpointTransfer;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.ExitStatus;
import org.consort.scheduler.process.Mailbox;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Lets the command of a job with several ranks start processes on the other members of its attempt. It provides a host
 * file, and the script {@code consort-rsh}, which {@code mpirun} uses instead of {@code ssh}. The script leaves its
 * requests in a {@link Mailbox}, so it needs neither a port nor credentials. A request is repeated until it is
 * answered, so the attempt survives a short exclusion of a member. Thread-safe.
 */
final class RemoteShellClient implements AutoCloseable {

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_MILLIS = 250;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The host name for the member that runs the command. {@code mpirun} must recognize its own host, and a member's
     * name need not be a host name.
     */
    private static final String FIRST_HOST = "localhost";

    /**
     * The remote shell command for Open MPI. It begins with {@code env} because Open MPI's daemons check that the first
     * word is a program on their host, although they never run it.
     */
    private static final String AGENT = "env consort-rsh";

    private static final String SCRIPT = """
            #!/bin/sh
            [ $# -ge 2 ] || { echo 'usage: consort-rsh HOST COMMAND...' >&2; exit 255; }
            host=$1
            shift
            # The guard has to know all processes that write to this member's directory.
            [ "$host" != localhost ] || exec /bin/sh -c "$*" </dev/null 2>&1
            call=$(mktemp "${0%/*}/../calls/XXXXXXXX") && mkfifo "$call.exit" && exec 3<>"$call.exit" &&
                printf '%s\\n%s' "$host" "$*" >"$call" && ln "$call" "$call.request" &&
                read -r code <&3 || exit 255
            cat "$call.output"
            rm "$call" "$call.exit" "$call.output"
            exit "$code"
            """;

    private final Job job;
    private final Job.Attempt attempt;
    private final List<MemberId> others;
    private final Path folder;
    private final Group group;
    private final Messenger messenger;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The commands that have not been answered yet, by number. Used only by the thread that forwards them. */
    private final TreeMap<Long, CompletableFuture<ByteBuffer>> pending = new TreeMap<>();

    private long commands;
    private final Consumer<String> lost;
    private final BiConsumer<String, Duration> stopping;

    /**
     * Creates the client for a job's current attempt. The callbacks may run on any thread.
     *
     * @param lost receives the reason if the attempt can no longer use one of its members
     * @param stopping receives the name of a member that is stopping, and the time that the job has to exit
     */
    RemoteShellClient(Job job, Path folder, Group group, Consumer<String> lost, BiConsumer<String, Duration> stopping) {
        this.job = job;
        this.attempt = job.attempt().orElseThrow();
        this.others = attempt.slots().keySet().stream()
                .filter(member -> !member.equals(attempt.member()))
                .toList();
        this.folder = folder;
        this.group = group;
        this.messenger = group.subject(RemoteShellServer.SUBJECT);
        this.lost = lost;
        this.stopping = stopping;
    }

    /**
     * Asks the other members to restore the job's directory, and waits for them unless the attempt is stopped first.
     * Returns the environment variables for the command.
     *
     * @param visible the path at which the command sees this client's folder
     */
    Map<String, String> prepare(Path visible, Optional<Manifest> source, CompletableFuture<?> stop)
            throws IOException, InterruptedException {
        others.forEach(this::watch);
        Map<String, CompletableFuture<ByteBuffer>> replies = new TreeMap<>();
        others.forEach(member -> replies.put(member.name(), ask(member, RemoteShellServer.prepare(job, source))));
        for (Map.Entry<String, CompletableFuture<ByteBuffer>> reply : replies.entrySet()) {
            Blocking.await(CompletableFuture.anyOf(reply.getValue(), stop), Long.MAX_VALUE);
            ByteBuffer failure = stop.isDone() ? ByteBuffer.allocate(0) : CheckpointTransfer.await(reply.getValue());
            if (failure.hasRemaining()) {
                throw new IOException("member " + reply.getKey() + ": " + StandardCharsets.UTF_8.decode(failure));
            }
        }
        Map<String, String> variables = writeFiles(visible);
        Mailbox mailbox = new Mailbox(folder.resolve("calls"));
        closed.thenRun(
                Daemons.start(FullHeap.retrying(() -> forwardUntilClosed(mailbox)), "consort-job-shell")::interrupt);
        return variables;
    }

    /**
     * Asks a member to report when it is stopping. The member rejects this request as soon as it no longer has the
     * attempt, which is how the loss of its ranks is detected.
     */
    private void watch(MemberId member) {
        ask(member, RemoteShellServer.request(job, RemoteShellServer.Type.WATCH).buffer())
                .thenAccept(reply -> stopping.accept(
                        member.name(), Duration.ofMillis(ByteReader.of(reply).getLong(0, Integer.MAX_VALUE))));
    }

    private Map<String, String> writeFiles(Path visible) throws IOException {
        Path bin = Files.createDirectories(folder.resolve("bin"));
        Files.setPosixFilePermissions(
                Files.writeString(bin.resolve("consort-rsh"), SCRIPT), PosixFilePermissions.fromString("rwx------"));
        List<String> lines = new ArrayList<>();
        attempt.slots()
                .forEach((member, slots) -> lines.add(
                        member.equals(attempt.member()) ? 0 : lines.size(), host(member) + " slots=" + slots));
        Files.write(folder.resolve("hosts"), lines);
        String hosts = visible.resolve("hosts").toString();

        Map<String, String> variables = new HashMap<>(openMpi4(hosts));
        variables.putAll(openMpi5(hosts));
        Map<String, String> own = job.spec().environment();
        variables.keySet().removeAll(own.keySet());
        variables.put("CONSORT_HOSTFILE", hosts);
        variables.put(
                "PATH",
                visible.resolve("bin") + ":"
                        + own.getOrDefault("PATH", System.getenv().getOrDefault("PATH", "/usr/bin:/bin")));
        return variables;
    }

    /**
     * Returns the settings for Open MPI 4. Only this member starts daemons, the daemons stay in the foreground, and
     * processes are not bound to cores, because a slot is not a particular core. SIGCONT, which ends a pause, is not
     * forwarded.
     */
    private static Map<String, String> openMpi4(String hosts) {
        return Map.of(
                "OMPI_MCA_orte_default_hostfile", hosts,
                "OMPI_MCA_orte_keep_fqdn_hostnames", "1",
                "OMPI_MCA_plm_rsh_agent", AGENT,
                "OMPI_MCA_plm_rsh_no_tree_spawn", "1",
                "OMPI_MCA_orte_leave_session_attached", "1",
                "OMPI_MCA_ess_base_forward_signals", "SIGTSTP,SIGUSR1,SIGUSR2,SIGABRT,SIGALRM",
                "OMPI_MCA_hwloc_base_binding_policy", "none");
    }

    private static Map<String, String> openMpi5(String hosts) {
        return Map.of(
                "PRTE_MCA_prte_default_hostfile", hosts,
                "PRTE_MCA_prte_keep_fqdn_hostnames", "1",
                "PRTE_MCA_plm_ssh_agent", AGENT,
                "PRTE_MCA_plm_ssh_no_tree_spawn", "1",
                "PRTE_MCA_prte_leave_session_attached", "1",
                "PRTE_MCA_hwloc_default_binding_policy", "none");
    }

    private String host(MemberId member) {
        return member.equals(attempt.member()) ? FIRST_HOST : member.name();
    }

    /**
     * Forwards the script's new requests to the other members, and writes their replies to the mailbox, until this
     * client is closed.
     */
    private void forwardUntilClosed(Mailbox mailbox) {
        Map<String, CompletableFuture<ByteBuffer>> calls = new HashMap<>();
        try (mailbox) {
            while (!Blocking.awaitUninterruptibly(closed, POLL_NANOS)) {
                mailbox.take(JobSpec.MAX_COMMAND_LENGTH + 1)
                        .forEach((name, request) -> calls.put(name, forward(request)));
                for (String name : List.copyOf(calls.keySet())) {
                    CompletableFuture<ByteBuffer> reply = Objects.requireNonNull(calls.get(name));
                    if (reply.isDone() && !reply.isCompletedExceptionally()) {
                        ByteReader in = ByteReader.of(Blocking.join(reply));
                        mailbox.answer(name, in.getInt(), in.getRestView());
                        calls.remove(name);
                    }
                }
            }
        } catch (IOException | MalformedException e) {
            failed(attempt.member(), e);
        } catch (ClosedDirectoryStreamException e) {
            // This is the run after one that was out of memory, and may have lost a request.
            failed(attempt.member(), new IOException("the heap was full"));
        }
    }

    private CompletableFuture<ByteBuffer> forward(byte[] request) {
        if (request.length > JobSpec.MAX_COMMAND_LENGTH) {
            return refusal("the command has more than " + JobSpec.MAX_COMMAND_LENGTH + " bytes: use a script");
        }
        String[] parts = new String(request, StandardCharsets.UTF_8).split("\n", 2);
        for (MemberId member : others) {
            if (parts.length == 2 && member.name().equals(parts[0])) {
                pending.values().removeIf(CompletableFuture::isDone);
                long number = ++commands;
                long oldest = pending.isEmpty() ? number : pending.firstKey();
                CompletableFuture<ByteBuffer> reply = ask(member, RemoteShellServer.run(job, number, oldest, parts[1]));
                pending.put(number, reply);
                return reply;
            }
        }
        return refusal("'" + parts[0] + "' is not in $CONSORT_HOSTFILE");
    }

    private static CompletableFuture<ByteBuffer> refusal(String why) {
        return CompletableFuture.completedFuture(RemoteShellServer.reply(ExitStatus.because(why)));
    }

    /**
     * Ends the attempt's processes on all members. This also verifies that all members were present until the end:
     * {@code mpirun} may notice a dead member before the group does, and its exit code must then not count as the job's
     * result.
     *
     * @param fault completes when a member is lost. The remaining members then get a few more seconds to answer
     * @param grace how long the members' processes have to exit
     */
    void release(CompletableFuture<?> fault, Duration grace) throws InterruptedException {
        CompletableFuture<?> all = CompletableFuture.allOf(others.stream()
                .filter(member ->
                        !fault.isDone() || group.view().member(member.name()).isPresent())
                .map(member -> ask(
                        member,
                        RemoteShellServer.request(job, RemoteShellServer.Type.RELEASE)
                                .putLong(grace.toMillis())
                                .buffer()))
                .toArray(CompletableFuture<?>[]::new));
        Blocking.await(CompletableFuture.anyOf(all, fault), Long.MAX_VALUE);
        Blocking.await(all, CommandProcess.GRACE.multipliedBy(2).toNanos());
    }

    /**
     * Sends a request, and retries it until it is answered. The future fails only if the member rejects the request or
     * has no scheduler.
     */
    private CompletableFuture<ByteBuffer> ask(MemberId member, ByteBuffer request) {
        CompletableFuture<ByteBuffer> reply = new CompletableFuture<>();
        ask(member, request, reply);
        return reply;
    }

    private void ask(MemberId member, ByteBuffer request, CompletableFuture<ByteBuffer> reply) {
        if (closed.isDone()) {
            return;
        }
        MemberId now = group.view().member(member.name()).map(Member::id).orElse(member);
        Outcome.of(messenger.to(now).ask(request.duplicate(), ASK_TIMEOUT)).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Done<ByteBuffer> done) {
                reply.complete(done.value());
            } else if (outcome instanceof Outcome.Rejected<ByteBuffer> rejected) {
                failed(member, rejected.exception());
                reply.completeExceptionally(rejected.exception());
            } else if (hasNoScheduler(now, outcome)) {
                IOException failure = new IOException("its scheduler was stopped");
                failed(member, failure);
                reply.completeExceptionally(failure);
            } else {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> ask(member, request, reply));
            }
        });
    }

    /**
     * Returns true if the outcome means that the member's scheduler was stopped. The view must be checked too, because
     * NO_SUCH_TARGET is also the reason for a member that is not in the view. A member that has rejoined keeps its
     * receivers, so it does not cause this outcome.
     */
    private boolean hasNoScheduler(MemberId member, Outcome<ByteBuffer> outcome) {
        return outcome instanceof Outcome.NotExecuted<?> refusal
                && refusal.reason() == Outcome.Reason.NO_SUCH_TARGET
                && group.view().contains(member);
    }

    private void failed(MemberId member, Exception why) {
        if (!closed.isDone()) {
            lost.accept("the ranks on member " + member.name() + " were lost ("
                    + (why instanceof ConsortException known ? known.detail() : JobDirectory.explain(why)) + ")");
        }
    }

    @Override
    public void close() {
        closed.complete(null);
    }
}
