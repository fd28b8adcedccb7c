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

/**
 * What the others notice when a member joins that needs a large state: {@code LargeJoin region|table PROTOCOL MIB [HEAP_MIB [WRITERS]]}.
 * Two processes have it, and the second writes a little of it all the time, in each of its writer threads (one by default). Then a third one joins,
 * and is frozen for so long that it has to rejoin. Each has a heap that is half as large again as the state, unless said
 * otherwise; the heap is touched beforehand, and collected in short pauses.
 */
public final class LargeJoin {

    private static final int FIRST_PORT = 17_860;
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String ALL_HEAP = String.valueOf(Runtime.getRuntime().maxMemory());
    private static final long AGAIN_NANOS = 1_000_000L;

    /** A group that has 1 GiB of state has usually run for long enough that the JIT compiler is idle. */
    private static final long WARM_UP_NANOS = 20_000_000_000L;

    private static final long ALONE_NANOS = 5_000_000_000L;

    /** Longer than any silence that members tolerate. */
    private static final Duration FROZEN = Duration.ofSeconds(7);

    private final List<String> words;
    private final List<ChildJvm> members = new ArrayList<>();
    private final List<File> errors = new ArrayList<>();
    /** Of its own: members that were killed leave files, and wait for each other if they find them. */
    private final RunFolders folders = RunFolders.configured(true);

    private final Sleeper sleeper = new Sleeper();

    private LargeJoin(List<String> words) {
        this.words = words;
    }

    /** Prints what it took, and the longest that a write of the others took, without a joiner and with one. */
    public static void main(String[] arguments) throws Exception {
        LargeJoin join = new LargeJoin(List.of(arguments));
        try {
            join.folders.create();
            join.run();
            join.errors.forEach(File::delete);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; what the members say of it is in " + join.errors, e);
        } finally {
            join.members.forEach(ChildJvm::kill);
            join.folders.remove();
        }
    }

    private void run() throws IOException, InterruptedException {
        sleeper.start();
        start();
        start();
        System.out.println("filled: " + ask(0, "FILL"));
        System.out.println("the other has it: " + ask(1, "SIZE"));
        write();
        Await.moment(System.nanoTime() + WARM_UP_NANOS);
        stop("writes to warm up");
        write();
        Await.moment(System.nanoTime() + ALONE_NANOS);
        stop("writes without a joiner");
        write();
        long begin = System.nanoTime();
        String inGroup = start();
        String joined = ask(2, "SIZE");
        System.out.println("joined after " + millisSince(begin) + " ms, " + inGroup + ": " + joined);
        stop("writes meanwhile");
        write();
        members.get(2).freeze(FROZEN);
        begin = System.nanoTime();
        String back = ask(2, "BACK");
        System.out.println("taken for dead, and back after " + millisSince(begin) + " ms: " + back);
        stop("writes meanwhile");
        System.out.println("the first: " + ask(0, "SIZE"));
    }

    private void write() throws IOException {
        sleeper.longest();
        members.get(1).tell("WRITE");
    }

    /**
     * Next to the time that a write took, this prints how late a thread woke up that wanted to sleep for a moment only:
     * so much was due to the machine.
     */
    private void stop(String what) throws IOException, InterruptedException {
        System.out.println(what + ": " + ask(1, "STOP"));
        System.out.printf("  the machine itself let a sleeper wait for %.1f ms at most%n", sleeper.longest() / 1e6);
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    /** Starts a member, and returns how long its join took. */
    private String start() throws IOException, InterruptedException {
        int heap = words.size() > 3 ? Integer.parseInt(words.get(3)) : Integer.parseInt(words.get(2)) * 3 / 2;
        List<String> arguments = new ArrayList<>(words.subList(0, 3));
        arguments.add(String.valueOf(members.size()));
        arguments.add(words.size() > 4 ? words.get(4) : "1");
        File error = File.createTempFile("large-join-" + members.size() + "-", ".err");
        errors.add(error);
        members.add(ChildJvm.start(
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
        return members.get(members.size() - 1).await("READY", LIMIT);
    }

    private String ask(int member, String order) throws IOException, InterruptedException {
        members.get(member).tell(order);
        return members.get(member).await(order, LIMIT);
    }

    /** Wants to wake up every millisecond. */
    private static final class Sleeper extends Thread {

        private final AtomicLong longestNanos = new AtomicLong();

        Sleeper() {
            super("sleeper");
            setDaemon(true);
        }

        @Override
        public void run() {
            for (long begin = System.nanoTime(); ; begin = System.nanoTime()) {
                Await.moment(begin + AGAIN_NANOS);
                longestNanos.accumulateAndGet(System.nanoTime() - begin - AGAIN_NANOS, Math::max);
            }
        }

        /** The longest that it woke up too late since the last call, in nanoseconds. */
        long longest() {
            return longestNanos.getAndSet(0);
        }
    }

    /** One of the processes. */
    static final class LargeMember {

        private final Group group;
        private final MemberId first;
        private final LargeState state;
        private volatile boolean writes;
        private final int writerCount;
        private final List<Thread> writers = new ArrayList<>();
        private final AtomicLong count = new AtomicLong();
        private final AtomicLong longestNanos = new AtomicLong();

        private LargeMember(Group group, LargeState state, int writerCount) {
            this.writerCount = writerCount;
            this.group = group;
            this.first = group.self();
            this.state = state;
        }

        /** Arguments: kind, protocol, mebibytes, number, writers. */
        public static void main(String[] arguments) throws Exception {
            PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
            int number = Integer.parseInt(arguments[3]);
            Node node = Node.start(
                    NodeSettings.named("n" + number).with("tcp", "port", String.valueOf(FIRST_PORT + number)));
            Group group = node.join(GroupSettings.named("join")
                    .protocol(arguments[1])
                    .seeds("127.0.0.1:" + FIRST_PORT)
                    .with("database.limit.bytes", ALL_HEAP)
                    .with("memory.limit.bytes", ALL_HEAP));
            long begin = System.nanoTime();
            group.joined().get();
            out.println("READY " + millisSince(begin) + " ms without the start of the JVM and the node");
            LargeState state = LargeState.of(arguments[0], group, Integer.parseInt(arguments[2]));
            new LargeMember(group, state, Integer.parseInt(arguments[4])).obey(out);
        }

        private void obey(PrintStream out) throws IOException, InterruptedException {
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String order = in.readLine(); order != null; order = in.readLine()) {
                switch (order) {
                    case "FILL" -> state.fill();
                    case "WRITE" -> write();
                    case "STOP" -> stop();
                    case "BACK" -> Await.until(LIMIT, "another incarnation in the group", this::isBack);
                    case "SIZE" -> {
                        // Heap and size are part of every answer.
                    }
                    default -> throw new IOException("unknown command: " + order);
                }
                if (!order.equals("WRITE")) {
                    out.println(order + " " + told());
                }
            }
        }

        private boolean isBack() {
            MemberId self = group.self();
            return !self.equals(first)
                    && group.state() == Group.State.ACTIVE
                    && group.view().contains(self);
        }

        /** A write that is rejected is tried again, as a program would: that is part of what it takes. */
        private void touch(long number) {
            while (writes) {
                try {
                    state.touch(number);
                    return;
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof NotExecutedException)) {
                        throw e;
                    }
                    Await.moment(System.nanoTime() + AGAIN_NANOS);
                }
            }
        }

        private void write() {
            writes = true;
            count.set(0);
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

        private void stop() throws InterruptedException {
            writes = false;
            for (Thread writer : writers) {
                writer.join();
            }
            writers.clear();
        }

        private String told() {
            Runtime runtime = Runtime.getRuntime();
            return String.format(
                    "%d MiB of state, heap %d MiB of %d at most, %d writes, the longest %.1f ms",
                    state.size(),
                    runtime.totalMemory() >> 20,
                    runtime.maxMemory() >> 20,
                    count.get(),
                    longestNanos.get() / 1e6);
        }
    }
}
