package org.consort.scheduler.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * All processes with a mark in their environment: a command and all its descendants.
 *
 * <p>To end them, this class looks for the mark in {@code /proc} of Linux. So it never uses a process id that may belong to another process by then,
 * and it also finds processes that a killed container has left behind.
 *
 * @param mark a path of names, each followed by {@code /}: the tree {@code home//orders/} contains the tree {@code home//orders/backup/}
 */
public record ProcessTree(String mark) {

    private static final String VARIABLE = "CONSORT_FAMILY";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long GRACE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Script of the {@link OrphanReaper}. It waits for a line of input. If the parent process dies instead, it kills
     * all processes with the mark $1.
     */
    private static final String REAPER_SCRIPT = """
            read -r word && exit 0
            looks=0 none=0
            while [ $none -lt 2 ] && [ $looks -lt 100 ]; do
                looks=$((looks + 1)) none=$((none + 1))
                for file in $(grep -lszF -e "$1" /proc/[0-9]*/environ); do
                    none=0 pid=${file#/proc/}
                    kill -KILL "${pid%/environ}" 2>/dev/null
                done
                [ $looks -lt 9 ] || sleep 0.1
            done
            """;

    /** Returns the subtree with this name. */
    public ProcessTree of(String name) {
        return new ProcessTree(mark + name + "/");
    }

    /** Adds the mark to a process before it starts. */
    void adopt(ProcessBuilder process) {
        process.environment().put(VARIABLE, mark);
    }

    /** Asks all processes to end. */
    void terminate() {
        members().forEach(ProcessHandle::destroy);
    }

    /** Waits until all have ended, at most for this time. */
    void awaitEnd(long seconds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < deadline && !members().isEmpty()) {
            LockSupport.parkNanos(GRACE_POLL_NANOS);
        }
    }

    /**
     * Kills all processes, including those that they start meanwhile. Returns when two searches in a row have found none. One is not enough, because
     * a process that is just executing another program shows no environment.
     *
     * @throws IllegalStateException if some do not end, for example one that waits for a broken disk
     */
    public void kill() {
        long deadline = System.nanoTime() + LIMIT_NANOS;
        for (int none = 0; none < 2; LockSupport.parkNanos(POLL_NANOS)) {
            List<ProcessHandle> found = members();
            none = found.isEmpty() ? none + 1 : 0;
            found.forEach(ProcessHandle::destroyForcibly);
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("cannot kill the processes of " + mark + ": " + found);
            }
        }
    }

    private List<ProcessHandle> members() {
        return ProcessHandle.allProcesses().filter(this::isMember).toList();
    }

    private boolean isMember(ProcessHandle process) {
        try {
            byte[] environment = Files.readAllBytes(Path.of("/proc", String.valueOf(process.pid()), "environ"));
            return new String(environment, StandardCharsets.ISO_8859_1).contains(entry());
        } catch (IOException e) {
            // It has ended, or belongs to another user.
            return false;
        }
    }

    /** The entry in the environment. Its UTF-8 bytes are decoded as Latin 1, like the environment that it is compared with. */
    private String entry() {
        return new String((VARIABLE + "=" + mark).getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Starts a child process that ends the tree if this process dies, for example by {@code kill -9}. */
    public OrphanReaper startReaper() throws IOException {
        ProcessBuilder reaper =
                new ProcessBuilder("setsid", "sh", "-c", REAPER_SCRIPT, "consort-reaper", VARIABLE + "=" + mark);
        reaper.environment().remove(VARIABLE);
        return new OrphanReaper(reaper.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
    }
}
