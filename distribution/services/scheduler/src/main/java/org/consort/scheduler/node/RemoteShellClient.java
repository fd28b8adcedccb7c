package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.internal.FileTrees;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.process.ExitStatus;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Lets the command of a job with several ranks start processes on the other members of its attempt. It provides a host file, and the script
 * {@code consort-rsh}, which {@code mpirun} uses instead of {@code ssh}. The script leaves its requests in a private directory, so it needs neither a
 * port nor credentials.
 */
final class RemoteShellClient {

    private static final Duration UNLIMITED = Duration.ofDays(3650);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

    /** {@code mpirun} has to recognize its own host, and the name of a member need not be a host name. */
    private static final String FIRST_HOST = "localhost";

    /** Open MPI's daemons check that the first word is a program on their host, although they never run it. */
    private static final String AGENT = "env consort-rsh";

    private static final String SCRIPT = """
            #!/bin/sh
            [ $# -ge 2 ] || { echo 'usage: consort-rsh HOST COMMAND...' >&2; exit 255; }
            host=$1
            shift
            call=$(mktemp -d "${0%/*}/../calls/XXXXXXXX") && mkfifo "$call/exit" && exec 3<>"$call/exit" &&
                printf '%s\\n%s' "$host" "$*" >"$call/draft" && mv "$call/draft" "$call/request" &&
                read -r code <&3 || exit 255
            cat "$call/output"
            rm -r "$call"
            exit "$code"
            """;

    private final Job job;
    private final Job.Attempt attempt;
    private final Path folder;
    private final Messenger messenger;
    private final Consumer<String> lost;

    /** {@code lost} gets the reason, on any thread, if the attempt can't use one of its members. */
    RemoteShellClient(Job job, Path folder, Group group, Consumer<String> lost) {
        this.job = job;
        this.attempt = job.attempt().orElseThrow();
        this.folder = folder;
        this.messenger = group.subject(RemoteShellServer.SUBJECT);
        this.lost = lost;
    }

    /** Writes the files, and returns the variables for the command. */
    Map<String, String> prepare() throws IOException {
        Files.createDirectories(folder.resolve("calls"));
        Path bin = Files.createDirectories(folder.resolve("bin"));
        Files.setPosixFilePermissions(
                Files.writeString(bin.resolve("consort-rsh"), SCRIPT), PosixFilePermissions.fromString("rwx------"));
        List<String> lines = new ArrayList<>();
        attempt.slots()
                .forEach((member, slots) -> lines.add(
                        member.equals(attempt.member()) ? 0 : lines.size(), host(member) + " slots=" + slots));
        String hosts = Files.write(folder.resolve("hosts"), lines).toString();

        Map<String, String> variables = new HashMap<>(openMpi4(hosts));
        variables.putAll(openMpi5(hosts));
        Map<String, String> own = job.spec().environment();
        variables.keySet().removeAll(own.keySet());
        variables.put("CONSORT_HOSTFILE", hosts);
        variables.put(
                "PATH", bin + ":" + own.getOrDefault("PATH", System.getenv().getOrDefault("PATH", "/usr/bin:/bin")));
        return variables;
    }

    /** Only this member can start daemons, they must stay in the foreground, and a slot is not a particular core. */
    private static Map<String, String> openMpi4(String hosts) {
        return Map.of(
                "OMPI_MCA_orte_default_hostfile", hosts,
                "OMPI_MCA_orte_keep_fqdn_hostnames", "1",
                "OMPI_MCA_plm_rsh_agent", AGENT,
                "OMPI_MCA_plm_rsh_no_tree_spawn", "1",
                "OMPI_MCA_orte_leave_session_attached", "1",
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

    /** Sends the script's new requests. Their replies are written on the executor. */
    void forwardRequests(Executor executor) {
        try {
            for (Path call : FileTrees.list(folder.resolve("calls"))) {
                Path request = call.resolve("request");
                if (Files.exists(request)) {
                    CompletableFuture<ByteBuffer> reply = forward(request);
                    Files.delete(request);
                    var unused = reply.thenAcceptAsync(bytes -> answer(call, bytes), executor);
                }
            }
        } catch (IOException e) {
            failed(attempt.member(), e);
        }
    }

    private CompletableFuture<ByteBuffer> forward(Path request) throws IOException {
        if (Files.size(request) > JobSpec.MAX_COMMAND_LENGTH) {
            return refusal("the command has more than " + JobSpec.MAX_COMMAND_LENGTH + " bytes: use a script");
        }
        String[] parts = new String(Files.readAllBytes(request), StandardCharsets.UTF_8).split("\n", 2);
        for (MemberId member : attempt.slots().keySet()) {
            if (parts.length == 2 && host(member).equals(parts[0])) {
                return ask(member, Optional.of(parts[1]), UNLIMITED);
            }
        }
        return refusal("'" + parts[0] + "' is not in $CONSORT_HOSTFILE");
    }

    private static CompletableFuture<ByteBuffer> refusal(String why) {
        return CompletableFuture.completedFuture(RemoteShellServer.reply(ExitStatus.because(why)));
    }

    private void answer(Path call, ByteBuffer reply) {
        // Opening a named pipe only for writing would block if the script was killed.
        try (FileChannel exit =
                FileChannel.open(call.resolve("exit"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteReader in = ByteReader.of(reply);
            int code = in.getInt();
            Files.write(call.resolve("output"), in.getRaw(in.remaining()));
            exit.write(StandardCharsets.US_ASCII.encode(code + "\n"));
        } catch (IOException | MalformedException e) {
            failed(attempt.member(), e);
        }
    }

    /**
     * Ends the attempt's processes on all members. This also finds out whether they were all there until the end: {@code mpirun} may notice a dead
     * member before the group does, and its exit code must then not count as the job's result.
     */
    void release() throws InterruptedException {
        Blocking.await(
                CompletableFuture.allOf(attempt.slots().keySet().stream()
                        .map(member -> ask(member, Optional.empty(), RELEASE_TIMEOUT))
                        .toArray(CompletableFuture<?>[]::new)),
                Long.MAX_VALUE);
    }

    private CompletableFuture<ByteBuffer> ask(MemberId member, Optional<String> line, Duration timeout) {
        return messenger
                .to(member)
                .ask(RemoteShellServer.request(job, line), timeout)
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        failed(member, failure);
                    }
                });
    }

    private void failed(MemberId member, Throwable why) {
        lost.accept("the ranks on member " + member.name() + " were lost ("
                + (why instanceof ConsortException known ? known.detail() : why.toString()) + ")");
    }
}
