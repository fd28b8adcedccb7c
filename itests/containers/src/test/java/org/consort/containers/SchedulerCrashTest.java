package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Submits many jobs at all members and runs them on all members, while random members are killed and restarted. Each
 * job appends a line to a file when it starts. A witness container in this JVM, which is never killed and runs no jobs,
 * watches the scheduler's job records.
 */
@Tag("full")
class SchedulerCrashTest extends ContainerFixture {

    private static final int JOBS = Integer.getInteger("consort.jobs", 1000);
    private static final int KILLS = Integer.getInteger("consort.kills", 6);
    private static final long SEED = Long.getLong("consort.seed", System.nanoTime());
    private static final Pattern ID = Pattern.compile("\"id\":\"(job\\d+)\"");

    /** The attempt limit for restartable jobs. All other jobs are started at most once. */
    private static final int MANY_ATTEMPTS = 50;

    /**
     * The number of jobs to wait for at a time. It is small enough that this many jobs always start within the timeout
     * of one wait.
     */
    private static final int STEP = 20;

    private final Random random = new Random(SEED);
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean stopping;

    @AfterEach
    void stopAll() throws Exception {
        stopping = true;
        TestHome.destroy(homes);
        awaitClients();
    }

    @Test
    @Tag("soak")
    void every_job_ends_exactly_once_while_members_are_killed() throws Exception {
        System.out.println("jobs=" + JOBS + " kills=" + KILLS + " seed=" + SEED);
        homes = TestHome.make(folder, "a", "b", "c", "witness");
        for (TestHome home : homes) {
            String slots = home.name().equals("witness") ? "0" : "4";
            home.configure(
                    "org.consort.scheduler-test",
                    "group = test",
                    "slots = " + slots,
                    "unprotected = true",
                    "history = 2000");
        }
        for (TestHome home : homes.subList(0, 3)) {
            home.run("start", "--wait", "60").expect(0);
        }
        try (EmbeddedContainer witness = new EmbeddedContainer(homes.get(3))) {
            witness.add(Jars.schedulerLoad(folder));
            witness.awaitService("org.consort.scheduler.Scheduler", "(consort.group=test)");
            witness.awaitService("org.consort.database.Database", "(consort.group=test)");
            // Wait for the witness to join. Its services are registered before it has joined, so it could otherwise
            // miss the first jobs.
            witness.awaitMembers(homes.size());
            witness.askBundle("scheduler", "watch");

            for (int client = 0; client < 3; client++) {
                clients.add(submitAll(client));
            }
            killSome(witness);
            awaitClients();
            for (int ended = 0; ended < JOBS; ended += STEP) {
                awaitEnded(witness, Math.min(JOBS, ended + STEP));
            }
            check(witness);
        }
    }

    private void awaitClients() throws Exception {
        for (CompletableFuture<Void> client : clients) {
            client.get(Await.LONG.toSeconds() * 10, TimeUnit.SECONDS);
        }
    }

    /**
     * Starts a client that submits a third of the jobs. If its member is killed, the client resubmits the
     * unacknowledged jobs at the next member.
     */
    private CompletableFuture<Void> submitAll(int client) {
        TreeSet<String> open = new TreeSet<>();
        for (int number = client; number < JOBS; number += 3) {
            open.add("job" + number);
        }
        // Use a dedicated thread. On JDK 25, the common pool may have only one thread, and Process.onExit needs that
        // thread.
        return CompletableFuture.runAsync(
                () -> {
                    for (int at = client; !open.isEmpty() && !stopping; at++) {
                        open.removeAll(submit(homes.get(at % 3), open));
                    }
                },
                task -> new Thread(task, "client " + client).start());
    }

    private TreeSet<String> submit(TestHome at, TreeSet<String> ids) {
        StringBuilder lines = new StringBuilder();
        for (String id : ids) {
            int number = Integer.parseInt(id.substring(3));
            lines.append("job submit --json --id ").append(id);
            lines.append(" --attempts ").append(isRestartable(number) ? MANY_ATTEMPTS : 1);
            lines.append(" 'echo $CONSORT_JOB >> ").append(runs());
            // Some jobs run long enough to be interrupted by a kill.
            lines.append("; exec sleep ").append(number % 5 == 0 ? "1" : "0").append("'\n");
        }
        try {
            Path script = Files.writeString(folder.resolve(at.name() + ids.hashCode()), lines);
            String output = at.script(script);
            TreeSet<String> acknowledged = new TreeSet<>();
            Matcher id = ID.matcher(output);
            while (id.find()) {
                acknowledged.add(id.group(1));
            }
            return acknowledged;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Repeatedly waits until more jobs have started, and then kills and restarts one of the members that are running
     * jobs at that moment.
     */
    private void killSome(EmbeddedContainer witness) throws Exception {
        for (int kill = 1; kill <= KILLS; kill++) {
            int started = JOBS * kill / (KILLS + 1) - random.nextInt(JOBS / (KILLS + 1));
            for (int more = 0; more < started; more += STEP) {
                int some = more;
                Await.until(
                        "more than " + some + " jobs have started",
                        () -> started().size() > some,
                        witness::log);
            }
            Collection<String> jobs = witness.askBundle("scheduler", "jobs").values();
            List<TestHome> busy = homes.stream()
                    .filter(home -> jobs.stream()
                            .anyMatch(job -> job.startsWith("RUNNING") && job.endsWith(" at " + home.name())))
                    .toList();
            TestHome victim = busy.isEmpty() ? homes.get(random.nextInt(3)) : busy.get(random.nextInt(busy.size()));
            victim.kill();
            System.out.println("killed " + victim.name() + " after " + started().size() + " jobs");
            victim.run("start", "--wait", "60").expect(0);
        }
    }

    private void awaitEnded(EmbeddedContainer witness, int count) throws Exception {
        Await.until(
                count + " jobs have ended",
                () -> Integer.parseInt(witness.askBundle("scheduler", "report").get("ended")) >= count,
                () -> witness.askBundle("scheduler", "jobs") + witness.log());
    }

    private void check(EmbeddedContainer witness) throws Exception {
        Map<String, String> report = witness.askBundle("scheduler", "report");
        Map<String, String> jobs = witness.askBundle("scheduler", "jobs");
        Map<String, Integer> started = new TreeMap<>();
        started().forEach(id -> started.merge(id, 1, Integer::sum));
        long lost =
                jobs.values().stream().filter(state -> state.startsWith("LOST")).count();
        int again = started().size() - started.size();
        System.out.println(report + ", started again " + again + ", lost " + lost);

        assertEquals("{}", report.get("doubled"), "each ended once");
        assertEquals("0", report.get("compacted"), "the witness has missed nothing");
        assertEquals(JOBS, jobs.size());
        for (int number = 0; number < JOBS; number++) {
            String id = "job" + number;
            int times = started.getOrDefault(id, 0);
            String state = jobs.get(id);
            if (isRestartable(number)) {
                assertTrue(state.startsWith("SUCCEEDED ") && times >= 1, id + " may run again: " + state);
            } else if (state.startsWith("SUCCEEDED 1 ")) {
                assertEquals(1, times, id + " ran once");
            } else {
                assertTrue(state.startsWith("LOST 1 "), id + " may run once: " + state);
                assertTrue(times <= 1, id + " was started " + times + " times");
            }
        }
        assertTrue(lost <= 4L * KILLS, "only what ran at a member that was killed is lost: " + lost);
        assertTrue(lost + again > 0, "no kill has met a job");
    }

    private static boolean isRestartable(int number) {
        return number % 2 == 1;
    }

    private Path runs() {
        return folder.resolve("runs");
    }

    private List<String> started() throws IOException {
        return Files.exists(runs()) ? Files.readAllLines(runs(), StandardCharsets.UTF_8) : List.of();
    }
}
