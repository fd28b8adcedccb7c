package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;

/**
 * Measures how long a join takes when the state is large, and how the join affects the existing members. Usage:
 * {@code LargeJoin region|table PROTOCOL MIB [HEAP_MIB [WRITERS...]]}.
 *
 * <p>Two processes hold the state, and the second one continuously makes small writes from the given number of threads
 * (one by default). For each number of writers, five new processes join, one after another. The last joiner is then
 * frozen until it has to rejoin. By default, each process has a heap of 1.5 times the size of the state. The heap is
 * pre-touched, and garbage collection is tuned for short pauses.
 */
public final class LargeJoin {

    private static final int FIRST_PORT = 17_860;
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String ALL_HEAP = String.valueOf(Runtime.getRuntime().maxMemory());
    private static final long MILLI = 1_000_000L;
    private static final long RETRY_NANOS = MILLI;

    /**
     * The warm-up time. It is long because a real group with 1 GiB of state has usually run for long enough that the
     * JIT compiler is idle.
     */
    private static final long WARM_UP_NANOS = 20_000_000_000L;

    private static final long ALONE_NANOS = 5_000_000_000L;

    private static final int JOINS = 5;

    /** How long the last joiner is frozen. This exceeds every failure detection timeout, so the member is excluded. */
    private static final Duration FROZEN = Duration.ofSeconds(7);

    private final List<String> words;
    private final ProcessCluster members = ProcessCluster.onLoopback();
    private final List<File> errors = new ArrayList<>();
    /**
     * A separate data folder for this run. Killed members leave files behind, and new members that found such files
     * would wait for each other.
     */
    private final RunFolders folders = RunFolders.configured(true);

    private final HiccupMeter hiccups = new HiccupMeter();

    private LargeJoin(List<String> words) {
        this.words = words;
    }

    /** Runs the benchmark, and prints one line of results for each measured join. */
    public static void main(String[] arguments) throws Exception {
        measure(List.of(arguments), WARM_UP_NANOS, JOINS);
    }

    static void measure(List<String> words, long warmUpNanos, int joins) throws IOException, InterruptedException {
        LargeJoin join = new LargeJoin(words);
        try {
            join.folders.create();
            join.run(warmUpNanos, joins);
            join.errors.forEach(File::delete);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; what the members say of it is in " + join.errors, e);
        } finally {
            join.members.close();
            join.folders.remove();
        }
    }

    private void run(long warmUpNanos, int joins) throws IOException, InterruptedException {
        hiccups.start();
        for (int i = 0; i < 2; i++) {
            launch();
            ask(i, "JOIN");
        }
        ask(0, "FILL");
        System.out.println("MiB of state: " + ask(1, "SIZE"));
        write("1");
        Await.sleepUntil(System.nanoTime() + warmUpNanos);
        stop();
        for (String writers : words.size() > 4 ? words.subList(4, words.size()) : List.of("1")) {
            write(writers);
            Await.sleepUntil(System.nanoTime() + ALONE_NANOS);
            System.out.println("writers=" + writers + " no joiner " + stop());
            for (int i = 0; i < joins; i++) {
                join(writers);
            }
        }
        write("1");
        members.get(2).freeze(FROZEN);
        long begin = System.nanoTime();
        ask(2, "BACK");
        System.out.println("writers=1 rejoin_ms=" + millisSince(begin) + " " + stop());
    }

    /**
     * Replaces the previous joiner with a new process, and measures its join. The JVM's start-up is not measured,
     * because pre-touching the heap takes seconds.
     */
    private void join(String writers) throws IOException, InterruptedException {
        if (members.size() > 2) {
            members.kill(members.get(2));
            ask(0, "ALONE");
        }
        launch();
        write(writers);
        String millis = ask(2, "JOIN");
        String mebibytes = ask(2, "SIZE");
        System.out.println("writers=" + writers + " join_ms=" + millis + " mib=" + mebibytes + " " + stop());
    }

    private void write(String writers) throws IOException {
        hiccups.longest();
        members.get(1).send("WRITE " + writers);
    }

    /**
     * Stops the writers. Returns the longest write time and the machine's longest pause (hiccup), which shows how much
     * of the write time the machine may have caused.
     */
    private String stop() throws IOException, InterruptedException {
        return ask(1, "STOP") + " sleeper_ms=" + hiccups.longest() / MILLI;
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / MILLI;
    }

    /** Starts the process of a node, without letting it join the group yet. */
    private void launch() throws IOException, InterruptedException {
        int heap = words.size() > 3 ? Integer.parseInt(words.get(3)) : Integer.parseInt(words.get(2)) * 3 / 2;
        List<String> arguments = new ArrayList<>(words.subList(0, 3));
        // Each joiner gets a new name, because the group delays the join of a node that has failed repeatedly.
        arguments.add(String.valueOf(errors.size()));
        File error = File.createTempFile("large-join-" + members.size() + "-", ".err");
        errors.add(error);
        members.start(MemberProcesses.jvm(
                LargeMember.class,
                List.of(
                        "-Xms" + heap + "m",
                        "-Xmx" + heap + "m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:MaxGCPauseMillis=50",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Dconsort.data=" + folders.data()),
                arguments,
                error));
        members.get(members.size() - 1).await("READY", LIMIT);
    }

    private String ask(int member, String order) throws IOException, InterruptedException {
        members.get(member).send(order);
        return members.get(member).await(order, LIMIT);
    }

    /** Measures pauses of the machine by waking up every millisecond. */
    private static final class HiccupMeter extends Thread {

        private final AtomicLong longestNanos = new AtomicLong();

        HiccupMeter() {
            super("sleeper");
            setDaemon(true);
        }

        @Override
        public void run() {
            for (long begin = System.nanoTime(); ; begin = System.nanoTime()) {
                Await.sleepUntil(begin + RETRY_NANOS);
                longestNanos.accumulateAndGet(System.nanoTime() - begin - RETRY_NANOS, Math::max);
            }
        }

        /** Returns the longest wake-up delay since the last call, in nanoseconds. */
        long longest() {
            return longestNanos.getAndSet(0);
        }
    }

    /** The main class of each member process of this benchmark. */
    static final class LargeMember {

        private final Group group;
        private final MemberId first;
        private final LargeState state;
        private volatile boolean writes;
        private final List<Thread> writers = new ArrayList<>();
        private final AtomicLong count = new AtomicLong();
        private final AtomicLong longestNanos = new AtomicLong();
        private long countBefore;

        private LargeMember(Group group, LargeState state) {
            this.group = group;
            this.first = group.self();
            this.state = state;
        }

        /**
         * Runs the member. The arguments are the kind of state, the protocol, the state's size in mebibytes, and the
         * member's number.
         */
        public static void main(String[] arguments) throws Exception {
            PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            int number = Integer.parseInt(arguments[3]);
            Node node = Node.start(
                    NodeSettings.named("n" + number).with("tcp", "port", String.valueOf(FIRST_PORT + number)));
            out.println("READY");
            if (!"JOIN".equals(in.readLine())) {
                throw new IOException("the first command must be JOIN");
            }
            long begin = System.nanoTime();
            Group group = node.join(GroupSettings.named("join")
                    .protocol(arguments[1])
                    .seeds("127.0.0.1:" + FIRST_PORT)
                    .with("database.limit.bytes", ALL_HEAP)
                    .with("memory.limit.bytes", ALL_HEAP));
            group.joined().get();
            out.println("JOIN " + millisSince(begin));
            LargeMember member =
                    new LargeMember(group, LargeState.of(arguments[0], group, Integer.parseInt(arguments[2])));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                member.runCommands(line.split(" ", -1), out);
            }
        }

        private void runCommands(String[] command, PrintStream out) throws IOException, InterruptedException {
            switch (command[0]) {
                case "FILL" -> {
                    state.fill();
                    out.println("FILL");
                }
                case "ALONE" -> {
                    Await.until(
                            LIMIT,
                            "a view without the joiner",
                            () -> group.view().size() == 2);
                    out.println("ALONE");
                }
                case "BACK" -> {
                    Await.until(LIMIT, "another incarnation in the group", this::isBack);
                    out.println("BACK");
                }
                case "WRITE" -> write(Integer.parseInt(command[1]));
                case "STOP" -> out.println("STOP " + stop());
                case "SIZE" -> out.println("SIZE " + state.size());
                default -> throw new IOException("unknown command: " + command[0]);
            }
        }

        private boolean isBack() {
            MemberId self = group.self();
            return !self.equals(first)
                    && group.state() == Group.State.ACTIVE
                    && group.view().contains(self);
        }

        /** Retries a rejected write, as an application would. Retries count towards the latency. */
        private void touch(long number) {
            while (writes) {
                try {
                    state.touch(number);
                    return;
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof NotExecutedException)) {
                        throw e;
                    }
                    Await.sleepUntil(System.nanoTime() + RETRY_NANOS);
                }
            }
        }

        private void write(int writerCount) {
            writes = true;
            countBefore = count.get();
            longestNanos.set(0);
            while (writers.size() < writerCount) {
                Thread writer = new Thread(this::keepWriting, "writer");
                writers.add(writer);
                writer.start();
            }
        }

        private void keepWriting() {
            while (writes) {
                long begin = System.nanoTime();
                touch(count.getAndIncrement());
                longestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
            }
        }

        private String stop() throws InterruptedException {
            writes = false;
            for (Thread writer : writers) {
                writer.join();
            }
            writers.clear();
            return "writes=" + (count.get() - countBefore) + " longest_write_ms=" + longestNanos.get() / MILLI;
        }
    }
}
