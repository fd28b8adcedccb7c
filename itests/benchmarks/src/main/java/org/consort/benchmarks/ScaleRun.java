package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.consort.internal.Daemons;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;

/**
 * Throughput and failover time of a large group. Dozens of JVMs on one machine would measure their JIT compilers. So
 * only the first member, which leads and later hangs, has its own process. The others share a second one, and
 * communicate over TCP like separate processes.
 */
final class ScaleRun {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int MESSAGE_BYTES = 1024;

    /** Messages outstanding in the whole group: as many as in the other runs with three members. */
    private static final int WINDOW = 3 * 1024;

    private final List<String> words;
    private final Product product;
    private final int members;
    private final Options options;

    /**
     * Reads {@code PEER N [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    ScaleRun(List<String> words) {
        if (words.size() < 2 || !words.get(0).matches("consort-api|jgroups-tcp.*")) {
            throw new IllegalArgumentException(
                    "scale needs consort-api, jgroups-tcp or jgroups-tcp-seq2, and the number of members");
        }
        this.words = words;
        this.product = Product.named(words.get(0));
        this.members = RunPlan.number(words.get(1), 3, 64);
        this.options = Options.of(words.subList(2, words.size()))
                .only("warm", "meas", "protocol", "heartbeat.ms", "suspicion.timeout.ms");
    }

    ResultLine run(RunFolders folders) throws IOException, InterruptedException {
        folders.create();
        ResultLine line = new ResultLine()
                .add("peer", product.word())
                .add("work", "scale")
                .add("n", members);
        options.words().forEach(line::add);
        try (ProcessCluster processes = ProcessCluster.onLoopback()) {
            int port = RunFolders.freePorts(members);
            NodeProcess first = processes.start(program(0, 1, port, folders));
            NodeProcess others = processes.start(program(1, members, port, folders));
            first.await("READY", TIMEOUT);
            others.await("READY", TIMEOUT);
            first.ask("GO");
            others.ask("GO");
            Await.elapse(Duration.ofMillis(options.number("warm", RunPlan.WARM_MILLIS)));
            long before = Long.parseLong(others.ask("DELIVERED"));
            long fromNanos = System.nanoTime();
            Await.elapse(Duration.ofMillis(options.number("meas", 10_000)));
            line.add(
                    "msgs_s",
                    (Long.parseLong(others.ask("DELIVERED")) - before) * 1e9 / (System.nanoTime() - fromNanos),
                    0);
            long sent = Long.parseLong(first.ask("STOP")) + Long.parseLong(others.ask("STOP"));
            boolean isSame = first.ask("HASH " + sent).equals(others.ask("HASH " + sent));
            // JGroups waits 40 s for a member that hangs, at any size.
            if (product == Product.CONSORT_API) {
                Await.elapse(Duration.ofSeconds(3));
                if (Boolean.parseBoolean(first.ask("LEADER"))) {
                    NodeProcess.signal("STOP", first.process().toHandle());
                    line.add("wait_ms", Long.parseLong(others.ask("WAIT")) / 1e6, 0);
                }
            }
            return line.add("order", isSame ? "same" : "DIFFERS");
        } finally {
            folders.remove();
        }
    }

    private Program program(int from, int to, int port, RunFolders folders) throws IOException {
        List<String> flags = new ArrayList<>(List.of(
                "-Xms2g",
                "-Xmx6g",
                "-XX:+UseG1GC",
                "-XX:+AlwaysPreTouch",
                "-XX:MaxGCPauseMillis=50",
                "-XX:FreqInlineSize=100",
                "-XX:InlineSmallCode=1000",
                "-Dconsort.data=" + folders.data()));
        flags.addAll(product.jvmFlags());
        List<String> arguments = Stream.concat(Stream.of(from, to, port, folders.data()), words.stream())
                .map(Object::toString)
                .toList();
        return MemberProcesses.jvm(
                ScaleRun.class,
                flags,
                arguments,
                folders.logs().resolve("scale-" + from + ".err").toFile());
    }

    /**
     * A process with members. Arguments: the range of their indexes, the first port, a folder, and the arguments of the
     * run.
     */
    public static void main(String[] arguments) {
        try {
            ScaleRun run = new ScaleRun(List.of(arguments).subList(4, arguments.length));
            List<FutureTask<Participant>> joining = new ArrayList<>();
            for (int i = Integer.parseInt(arguments[0]); i < Integer.parseInt(arguments[1]); i++) {
                var location = new MemberLocation(
                        i,
                        run.members,
                        Integer.parseInt(arguments[2]),
                        Path.of(arguments[3], "m" + i),
                        run.options,
                        false);
                var task = new FutureTask<>(() -> run.join(location));
                joining.add(task);
                Daemons.start(task, "join-" + i);
            }
            List<Participant> all = new ArrayList<>();
            for (var task : joining) {
                all.add(task.get());
            }
            System.out.println("READY");
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println(line + " " + answer(line.split(" "), all));
            }
        } catch (Exception e) {
            e.printStackTrace(System.err);
            System.out.println("FAILED " + e);
        }
        Runtime.getRuntime().halt(0);
    }

    private record Participant(
            int index, ProductAdapter adapter, SendWindow window, DeliveryMeter meter, Sender sender) {}

    private Participant join(MemberLocation location) throws Exception {
        SendWindow window = new SendWindow(WINDOW / members);
        DeliveryMeter meter = new DeliveryMeter(location, window, Work.ALL);
        ProductAdapter adapter = product.factory().join(location, meter);
        return new Participant(
                location.index(), adapter, window, meter, new Sender(adapter, window, location.index(), MESSAGE_BYTES));
    }

    private static Object answer(String[] command, List<Participant> all) throws Exception {
        switch (command[0]) {
            case "GO" -> {
                all.forEach(each -> each.sender().start(System.nanoTime(), Long.MAX_VALUE, 0));
                return "done";
            }
            case "STOP" -> {
                all.forEach(each -> each.sender().stop());
                Await.until(
                        "the senders",
                        () -> all.stream().allMatch(each -> each.sender().isDone()));
                return all.stream().mapToLong(each -> each.window().sent()).sum();
            }
            case "HASH" -> {
                Await.until("all messages", () -> delivered(all) >= Long.parseLong(command[1]));
                return all.stream()
                        .map(each -> each.meter().order().hash())
                        .distinct()
                        .toList();
            }
            case "DELIVERED" -> {
                return delivered(all);
            }
            case "LEADER" -> {
                return all.get(0).adapter().isLeader();
            }
            case "WAIT" -> {
                return waitNanos(all);
            }
            default -> throw new IOException("unknown command: " + command[0]);
        }
    }

    private static long delivered(List<Participant> all) {
        return all.stream().mapToLong(each -> each.meter().total()).min().orElseThrow();
    }

    /** Sends one message, and returns the time until all of these members have delivered it. */
    private static long waitNanos(List<Participant> all) throws Exception {
        Participant last = all.get(all.size() - 1);
        byte[] message = new byte[MESSAGE_BYTES];
        MessageHeader.stamp(message, last.window().sent(), last.index());
        long before = delivered(all);
        long fromNanos = System.nanoTime();
        last.adapter().submit(message);
        Await.until("the message", () -> delivered(all) > before);
        return System.nanoTime() - fromNanos;
    }
}
