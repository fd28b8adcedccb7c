package counters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.Decision;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Session;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Serves numbered counters, implemented with each model and distributed object, to clients on port 7000. A request is the line {@code GROUP KIND SLOT DELTA}, where a delta of 0 is a linearizable read. The response is {@code ok VALUE}, {@code refused WHY} if the request had no effect, or {@code unknown WHY}.
 */
public final class Counters implements BundleActivator {

    private static final int SLOTS = 8192;

    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<byte[]> leaked = new CopyOnWriteArrayList<>();
    private ServiceTracker<Group, Group> tracker;
    private ServerSocket server;
    private volatile boolean losesWrite;

    @Override
    public void start(BundleContext context) throws IOException {
        tracker = new ServiceTracker<>(context, Group.class, null) {
            @Override
            public Group addingService(ServiceReference<Group> reference) {
                Group group = super.addingService(reference);
                group.get(Control.class).register("count", new Counts());
                groups.put(group.name(), group);
                return group;
            }
        };
        tracker.open();
        server = new ServerSocket(7000);
        threads.submit(() -> {
            while (true) {
                Socket client = server.accept();
                threads.submit(() -> serve(client));
            }
        });
    }

    @Override
    public void stop(BundleContext context) throws IOException {
        server.close();
        threads.shutdownNow();
        tracker.close();
    }

    private Void serve(Socket client) throws IOException {
        try (client) {
            String request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
            String response;
            try {
                response = "ok " + execute(request.split(" "));
            } catch (Exception e) {
                Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                response = (cause instanceof NotExecutedException || cause instanceof Refused ? "refused " : "unknown ") + cause;
            }
            client.getOutputStream().write(response.getBytes(UTF_8));
        }
        return null;
    }

    private long execute(String[] request) throws Exception {
        switch (request[0]) {
            case "ping" -> {}
            case "heap" -> {
                System.gc();
                return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            }
            // The requests "leak" and "lose" deliberately inject bugs that the suite must detect.
            case "leak" -> leaked.add(new byte[Integer.parseInt(request[1])]);
            case "lose" -> losesWrite = true;
            case "fill" -> fillHistory(group(request[1]).get(Database.class));
            case "create" -> create(group(request[1]));
            default -> {
                int delta = Integer.parseInt(request[3]);
                if (losesWrite && delta > 0) {
                    losesWrite = false;
                    return 0;
                }
                return count(group(request[0]), request[1], Integer.parseInt(request[2]), delta);
            }
        }
        return 0;
    }

    private Group group(String name) throws Refused {
        Group group = groups.get(name);
        if (group == null || group.state() != Group.State.ACTIVE) {
            throw new Refused("the group is not active here");
        }
        return group;
    }

    private static void create(Group group) throws Exception {
        await(group.get(Database.class).create("counts"));
        await(group.get(Memory.class).create("counts", 8L * SLOTS));
        var agreement = group.get(Equilibrium.class).agreement("counts", new MaxMap());
        await(agreement.open());
        agreement.propose(Map.of("slot-0", 0L));
        await(agreement.freeze());
    }

    /**
     * Fills the database's history, which keeps the last 65,536 writes. The clients would take an hour to fill it, and its growth would look like a memory leak.
     */
    private static void fillHistory(Database database) throws Exception {
        Transaction.Builder writes = Transaction.builder();
        IntStream.range(0, 100).forEach(key -> writes.add("counts", Key.of("filler-" + key), 1));
        Transaction hundred = writes.build();
        for (int i = 0; i < 656; i++) {
            await(database.submit(hundred));
        }
    }

    /**
     * Adds the delta to a counter, or reads the counter if the delta is 0. The return value is meaningful only for a read.
     */
    private static long count(Group group, String kind, int slot, int delta) throws Exception {
        String name = "slot-" + slot;
        switch (kind) {
            case "database" -> {
                Database database = group.get(Database.class);
                if (delta == 0) {
                    await(group.readPoint());
                    return database.get("counts", Key.of(name)).map(Row::number).orElse(0L);
                }
                await(database.submit(Transaction.builder().add("counts", Key.of(name), delta).build()));
                return 0;
            }
            case "memory" -> {
                var region = Session.on(group.get(Memory.class)).region("counts");
                return await(delta == 0
                        ? region.getVolatile(NumberType.LONG, 8L * slot)
                        : region.getAndAdd(NumberType.LONG, 8L * slot, (long) delta));
            }
            case "control" -> {
                Change change = Change.of("count", slot + " " + delta).decidedBy(CommitRule.majority());
                Decision decision = await(group.get(Control.class).submit(change));
                if (!decision.committed()) {
                    throw new Refused(decision.toString());
                }
                return agreedCount(decision);
            }
            case "equilibrium" -> {
                var agreement = group.get(Equilibrium.class).agreement("counts", new MaxMap());
                long count = await(agreement.freeze()).getOrDefault(name, 0L);
                if (delta > 0) {
                    agreement.propose(Map.of(name, count + delta));
                    // The proposal propagates even if this freeze fails, so report any failure as an unknown outcome.
                    await(agreement.freeze().exceptionally(failure -> {
                        throw new IllegalStateException(failure);
                    }));
                }
                return count;
            }
            case "counter" -> {
                DistributedCounter counter = DistributedCounter.of(group, name);
                return delta == 0 ? counter.get() : counter.addAndGet(delta);
            }
            case "lock" -> {
                return countUnderLock(group, name, delta);
            }
            default -> throw new IllegalArgumentException(kind);
        }
    }

    /** Returns the count that all replicas reported. Returns -1, which fails every check, if the replicas disagree. */
    private static long agreedCount(Decision decision) {
        long[] counts = decision.results().stream()
                .filter(result -> result.value().remaining() == Long.BYTES)
                .mapToLong(result -> Long.parseUnsignedLong(UTF_8.decode(result.value()).toString()))
                .distinct()
                .toArray();
        return counts.length == 1 ? counts[0] : -1;
    }

    /**
     * Reads and updates a counter while holding a distributed lock. The result is correct only if the lock works.
     */
    private static long countUnderLock(Group group, String name, int delta) throws Exception {
        DistributedMap<String, Long> counts = DistributedMap.of(group, "counts", String.class, Long.class);
        DistributedLock lock = DistributedLock.of(group, "counts");
        if (!lock.tryLock(10, TimeUnit.SECONDS)) {
            throw new Refused("the lock is held");
        }
        try {
            long count = counts.getOrDefault(name, 0L);
            if (delta > 0) {
                counts.fencedBy(lock.grant()).put(name, count + delta);
            }
            return count;
        } finally {
            lock.unlock();
        }
    }

    private static <T> T await(CompletableFuture<T> request) throws ExecutionException, InterruptedException, TimeoutException {
        return request.get(20, TimeUnit.SECONDS);
    }

    private static final class Refused extends Exception {
        Refused(String why) {
            super(why);
        }
    }

    /**
     * Keeps counters in the control model. The argument of a change is {@code SLOT DELTA}, and each member responds with its count as eight digits.
     */
    private static final class Counts implements ChangeHandler {
        private final ByteBuffer counts = ByteBuffer.allocate(Integer.BYTES * SLOTS);

        @Override
        public ByteBuffer prepare(ChangeExecution execution) {
            return UTF_8.encode("%08d".formatted(counts.getInt(Integer.BYTES * field(execution, 0))));
        }

        @Override
        public void commit(ChangeExecution execution, Decision decision) {
            int at = Integer.BYTES * field(execution, 0);
            counts.putInt(at, counts.getInt(at) + field(execution, 1));
        }

        @Override
        public ByteBuffer snapshot() {
            return ByteBuffer.wrap(counts.array().clone());
        }

        @Override
        public void restore(ByteBuffer state) {
            counts.duplicate().put(state.hasRemaining() ? state : ByteBuffer.allocate(counts.capacity()));
        }

        private static int field(ChangeExecution execution, int number) {
            return Integer.parseInt(UTF_8.decode(execution.argument()).toString().split(" ")[number]);
        }
    }
}
