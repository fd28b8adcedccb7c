package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Recipient;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.TransportFactory;

/**
 * Compares the rate of direct messages with the rate of a raw link of the same transport, between the same two
 * processes. Usage: {@code DirectMessageRates TRANSPORT}. The variants are sampled in turn. The raw link neither copies
 * nor acknowledges anything, and both of its ends run on the transport's thread.
 */
public final class DirectMessageRates {

    private static final int FIRST_PORT = 17_890;
    private static final int STREAM_BYTES = 16 << 10;
    private static final int TRIP_BYTES = 100;
    private static final int IN_FLIGHT = 128;
    private static final int WARM_UP_ROUNDS = 2;
    private static final int ROUNDS = 5;
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> VARIANTS = List.of("raw", "callback", "inline");

    private DirectMessageRates() {}

    /** Runs the benchmark, and prints one line of results for each workload and variant. */
    public static void main(String[] arguments) throws Exception {
        ProcessCluster both = ProcessCluster.onLoopback();
        File errors = Files.createTempFile("consort-direct", ".log").toFile();
        try {
            for (int i = 0; i < 2; i++) {
                both.start(MemberProcesses.jvm(
                        End.class,
                        List.of("-Xms512m", "-Xmx512m", "-XX:+UseParallelGC"),
                        List.of(arguments[0], "" + i),
                        errors));
                both.get(i).await("JOINED", TIMEOUT);
            }
            compare(both.get(1), "trips");
            compare(both.get(1), "stream");
        } finally {
            both.close();
            System.err.print(Files.readString(errors.toPath()));
            Files.delete(errors.toPath());
        }
    }

    private static void compare(NodeProcess client, String work) throws IOException, InterruptedException {
        long[][] rates = new long[VARIANTS.size()][ROUNDS];
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            for (int i = 0; i < VARIANTS.size(); i++) {
                client.send(work + " " + VARIANTS.get(i));
                rates[i][Math.max(0, round)] = Long.parseLong(client.await("RATE", TIMEOUT));
            }
        }
        for (int i = 0; i < VARIANTS.size(); i++) {
            Arrays.sort(rates[i]);
            System.out.printf(
                    Locale.ROOT,
                    "work=%s variant=%s median_per_s=%d of_raw=%.2f samples=%s%n",
                    work,
                    VARIANTS.get(i),
                    rates[i][ROUNDS / 2],
                    (double) rates[i][ROUNDS / 2] / rates[0][ROUNDS / 2],
                    Arrays.toString(rates[i]));
        }
    }

    /** One of the two processes of the benchmark. Process 0 replies, and process 1 sends and measures. */
    public static final class End {

        private End() {}

        /** Runs the process. The arguments are the transport's name and the process's number. */
        public static void main(String[] arguments) throws Exception {
            String transport = arguments[0];
            int number = Integer.parseInt(arguments[1]);
            Node node = Node.start(
                    NodeSettings.named("m" + number).with(transport, "port", String.valueOf(FIRST_PORT + number)));
            Map<String, Group> groups = new HashMap<>();
            for (String name : List.of("callback", "inline")) {
                Group group = node.join(GroupSettings.named(name)
                        .transport(transport)
                        .seeds("127.0.0.1:" + FIRST_PORT)
                        .with("direct.inline", String.valueOf(name.equals("inline"))));
                group.registerReceiver(message -> message.reply(message.payload()));
                group.joined().join();
                groups.put(name, group);
            }
            RawLink raw = new RawLink(transport, number);
            System.out.println("JOINED");
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                String[] words = command.split(" ", -1);
                Sample sample = new Sample(words[0].equals("stream"));
                Optional.ofNullable(groups.get(words[1])).ifPresentOrElse(sample::run, () -> raw.run(sample));
                System.out.println("RATE " + sample.rate.join());
            }
            System.exit(0);
        }
    }

    /** One measurement of a message rate. It ends when all messages that it has sent have arrived. */
    private static final class Sample {
        final boolean isStream;
        final long beginNanos = System.nanoTime();
        final ByteBuffer payload;
        final LongAdder sent = new LongAdder();
        final AtomicInteger chains = new AtomicInteger();
        final CompletableFuture<Long> rate = new CompletableFuture<>();

        Sample(boolean isStream) {
            this.isStream = isStream;
            this.payload = ByteBuffer.allocate(isStream ? STREAM_BYTES : TRIP_BYTES);
        }

        boolean isOver() {
            return System.nanoTime() - beginNanos > SAMPLE_NANOS;
        }

        void end() {
            rate.complete((long) (sent.sum() * 1e9 / (System.nanoTime() - beginNanos)));
        }

        void run(Group group) {
            Recipient other = group.to(group.view().oldest());
            int count = isStream ? IN_FLIGHT : 1;
            chains.set(count);
            IntStream.range(0, count).forEach(i -> next(other));
        }

        private void next(Recipient other) {
            if (!isOver()) {
                sent.increment();
                CompletableFuture<?> call = isStream ? other.send(payload) : other.ask(payload, TIMEOUT);
                call.whenComplete((result, failure) -> {
                    if (failure == null) {
                        next(other);
                    } else {
                        rate.completeExceptionally(failure);
                    }
                });
            } else if (chains.decrementAndGet() == 0) {
                end();
            }
        }
    }

    /** A channel with a link in each direction. Process 0 echoes small frames and discards large frames. */
    private static final class RawLink implements ChannelHandler {
        private final int number;
        private final MemberId peer;
        private final Frame frame = new Frame();
        private final Slab memory = Slab.of(ByteBuffer.allocateDirect(STREAM_BYTES));
        private final Channel channel;
        private final CompletableFuture<Void> linked = new CompletableFuture<>();
        private final CompletableFuture<Void> linkedBack = new CompletableFuture<>();
        private Sample sample = new Sample(false);
        private boolean isSending;

        RawLink(String transport, int number) {
            this.number = number;
            this.peer = new MemberId("raw" + (1 - number), 1);
            this.channel = ServiceLoader.load(TransportFactory.class).stream()
                    .map(ServiceLoader.Provider::get)
                    .filter(factory -> factory.type().equals(transport))
                    .findFirst()
                    .orElseThrow()
                    .open(new Settings("raw", Map.of("port", String.valueOf(FIRST_PORT + 2 + number))))
                    .open(new ChannelRequest("raw", new MemberId("raw" + number, 1), 1 << 20, 50_000_000), this);
            channel.thread().execute(() -> channel.connect(peer, "127.0.0.1:" + (FIRST_PORT + 3 - number)));
        }

        void run(Sample next) {
            CompletableFuture.allOf(linked, linkedBack).join();
            channel.thread().execute(() -> {
                sample = next;
                isSending = true;
                writable(peer);
            });
        }

        @Override
        public void linkUp(MemberId to) {
            linked.complete(null);
        }

        @Override
        public void inboundUp(MemberId from) {
            linkedBack.complete(null);
        }

        @Override
        public void writable(MemberId to) {
            while (isSending) {
                boolean isSmall = !sample.isStream || sample.isOver();
                if (!offer(isSmall ? TRIP_BYTES : STREAM_BYTES)) {
                    return;
                }
                sample.sent.increment();
                isSending = !isSmall;
            }
        }

        @Override
        public void frame(MemberId from, Slab slab, int offset, int length) {
            if (number == 0) {
                if (length == TRIP_BYTES) {
                    offer(length);
                }
            } else if (sample.isOver()) {
                sample.end();
            } else {
                isSending = true;
                writable(peer);
            }
        }

        private boolean offer(int bytes) {
            return channel.offer(peer, frame.clear().putRange(memory, 0, bytes)) == Channel.Offer.ACCEPTED;
        }
    }
}
