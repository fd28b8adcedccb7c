package org.consort.containers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Control;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.Session;
import org.consort.objects.DistributedMap;
import org.consort.service.Replicated;
import org.consort.service.Services;

/**
 * The limits of the guides and the reference. Each one has the refusals that a node with a heap of 128 MiB gives on the
 * way to its maximum, and a caller that goes there as fast as it can.
 */
enum DocumentedLimit {
    MESSAGE("TOO_LARGE", group -> calls(1, i -> group.submit(ByteBuffer.allocate(64 << 20), Delivery.ATOMIC))),
    MESSAGE_WITH_AN_ID("TOO_LARGE", group -> calls(1, i -> group.submit(ByteBuffer.allocate(63 << 20), "id"))),
    DIRECT_MESSAGE("TOO_LARGE", group -> calls(1, i -> group.to(group.self()).send(ByteBuffer.allocate(64 << 20)))),
    QUEUE_OF_SMALL_MESSAGES(
            "none", group -> calls(1_000_000, i -> group.submit(ByteBuffer.allocate(1), Delivery.ATOMIC))),
    QUEUE_OF_LARGE_MESSAGES("none", group -> calls(48, i -> group.submit(ByteBuffer.allocate(3 << 20), "id" + i))),
    WAITING_READS("none", group -> calls(200_000, i -> group.readPoint())),

    TABLES("LIMIT", group -> calls(1025, i -> group.get(Database.class).create("t" + i))),
    SMALL_ROWS("QUOTA", group -> rows(group, 400_000, 8, 0)),
    LARGEST_ROWS("QUOTA", group -> rows(group, 100, Key.LIMIT, Transaction.MAX_VALUE_BYTES)),
    HISTORY("none", group -> {
        Database database = database(group);
        return calls(70_000, i -> database.put("t", Key.of(0), new byte[2048]));
    }),
    LARGEST_TRANSACTIONS("none", group -> {
        Database database = database(group);
        return calls(30, i -> {
            Transaction.Builder steps = Transaction.builder();
            IntStream.range(0, Transaction.MAX_STEPS).forEach(step -> steps.put("t", Key.of(step), new byte[900]));
            return database.submit(steps.build());
        });
    }),
    OPEN_TRANSACTIONS("none", group -> transactions(group, 70_000, 1, 8)),
    OPEN_TRANSACTIONS_WITH_LOCKS("none", group -> {
        Database database = database(group);
        return calls(20_000, i -> database.transact(LockRequest.exclusive("t", Key.of(i)), session -> i));
    }),
    LARGEST_OPEN_TRANSACTIONS("QUOTA", group -> transactions(group, 60, 3, 1 << 20)),
    WRITES_OF_ONE_BODY("LIMIT", group -> transactions(group, 1, 200, 1 << 20)),
    LEASES_BESIDE_FULL_TABLES("LIMIT", group -> {
        rows(group, 100, 8, 1 << 20);
        return leases(group);
    }),
    TABLES_BESIDE_ALL_LEASES("QUOTA", group -> {
        database(group);
        leases(group);
        return calls(100, i -> group.get(Database.class).put("t", Key.of(i), new byte[1 << 20]));
    }),
    LOCK_SCOPES("LIMIT", group -> {
        Database database = database(group);
        return calls(
                16_385,
                i -> database.lock(IntStream.range(0, 8)
                        .mapToObj(scope -> LockRequest.exclusive("t", key(8 * i + scope, 60)))
                        .reduce(LockRequest::and)
                        .orElseThrow()));
    }),
    LOCKS_OF_OBJECTS("LIMIT", group -> {
        Database database = group.get(Database.class);
        database.create("objects.t").join();
        return calls(16_384, i -> database.lock(LockRequest.exclusive("objects.t", key(i, Key.LIMIT - 1))));
    }),
    UNFINISHED_WRITES_OF_A_MAP("none", group -> {
        DistributedMap<String, byte[]> map = DistributedMap.of(group, "m", String.class, byte[].class);
        return calls(2_000, i -> map.putAsync("k" + i % 100, new byte[64 << 10]));
    }),

    REGIONS("QUOTA", group -> {
        Memory memory = group.get(Memory.class);
        Session session = Session.on(memory);
        return calls(1024, i -> {
            memory.create("r" + i, 1 << 20).join();
            for (int at = 0; at < 1 << 20; at += 64 << 10) {
                session.region("r" + i).set(at, new byte[64 << 10]);
            }
            return CompletableFuture.completedFuture(session.release().join());
        });
    }),

    PARTIES_OF_BARRIERS("LIMIT", group -> {
        Memory memory = group.get(Memory.class);
        // Parties wait for ever, except for the one that is too many. Each barrier has a name of 64 characters.
        IntStream.range(0, 16_384).forEach(i -> memory.awaitBarrier("%064d".formatted(i), BarrierResult.MAX_PARTIES));
        return calls(1, i -> memory.awaitBarrier("last", BarrierResult.MAX_PARTIES));
    }),

    AGREEMENTS("TOO_LARGE", group -> {
        Equilibrium equilibrium = group.get(Equilibrium.class);
        return calls(1024, i -> {
            equilibrium.open("a" + i, new MaxMap()).join();
            Map<String, Long> value = new HashMap<>();
            IntStream.range(4096, 4096 + 4600).forEach(name -> value.put(Integer.toHexString(name), (long) name));
            equilibrium.propose("a" + i, new MaxMap(), value);
            return CompletableFuture.completedFuture(
                    equilibrium.freeze("a" + i, new MaxMap()).join());
        });
    }),

    LARGEST_CHANGES("none", group -> changes(group, 1, 0, 80)),
    CHANGE_TYPES("TOO_LARGE", group -> changes(group, 1024, 0, 150)),
    STATE_OF_A_HANDLER("TOO_LARGE", group -> changes(group, 1, 64 << 20, 150)),
    CHANGES_WITHOUT_CHECKPOINTS("BUSY", group -> {
        Control control = group.nonBlocking().get(Control.class);
        ChangeHandler handler = new ChangeHandler() {
            @Override
            public ByteBuffer prepare(ChangeExecution execution) {
                return EMPTY;
            }

            @Override
            public ByteBuffer snapshot() {
                throw new IllegalStateException("planted");
            }
        };
        IntStream.range(0, 4).forEach(type -> control.register("t" + type, handler));
        return calls(
                150,
                i -> CompletableFuture.completedFuture(
                        control.submit(Change.of("t" + i % 4, ByteBuffer.allocate(Change.ARGUMENT_LIMIT)))
                                .join()));
    }),

    COLLECTIVE_DATA("REVOKED", group -> collectives(group, 1, 60 << 20)),
    OUTSTANDING_COLLECTIVES("none", group -> collectives(group, 150, 1 << 20)),
    COMMUNICATORS("none", group -> calls(1024, i -> group.get(Collectives.class).join("c" + i, 1, FailureMode.SHRINK))),

    SERVICE_BACKLOG("none", group -> {
        Services services = group.get(Services.class);
        services.replicate(Echo.class, "echo", new Mirror()).active();
        services.ready("echo").join();
        Echo echo = services.proxy(Echo.class, "echo");
        return calls(70, i -> echo.echo(new byte[1_000_000]));
    }),
    SERVICE_STATE("REFUSED", group -> {
        Services services = group.get(Services.class);
        services.replicate(Echo.class, "echo", new Hoard()).active();
        services.ready("echo").join();
        Echo echo = services.proxy(Echo.class, "echo");
        byte[] incompressible = new byte[250_000];
        new Random(1).nextBytes(incompressible);
        return calls(600, i -> echo.echo(incompressible));
    });

    private final String expected;
    private final Function<Group, String> caller;

    DocumentedLimit(String expected, Function<Group, String> caller) {
        this.expected = expected;
        this.caller = caller;
    }

    /** The error codes of the refusals, or {@code none}. */
    String expected() {
        return expected;
    }

    /** Goes to the limit, and returns the refusals in the form of {@link #expected}. */
    String reach(Group group) {
        return caller.apply(group);
    }

    /** Makes calls until one is refused. It neither waits for their futures meanwhile, nor keeps them. */
    private static String calls(int count, IntFunction<CompletableFuture<?>> call) {
        Set<String> refusals = new ConcurrentSkipListSet<>();
        Semaphore ended = new Semaphore(0);
        int made = 0;
        try {
            for (; made < count && refusals.isEmpty(); made++) {
                call.apply(made).whenComplete((result, thrown) -> {
                    if (thrown != null) {
                        refusals.add(code(thrown));
                    }
                    ended.release();
                });
            }
        } catch (RuntimeException e) {
            refusals.add(code(e));
        }
        ended.acquireUninterruptibly(made);
        return refusals.isEmpty() ? "none" : String.join(" ", refusals);
    }

    private static String code(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof NotExecutedException refusal) {
            return refusal.reason().name();
        }
        return cause instanceof RejectedException rejected
                ? rejected.errorCode().toString()
                : cause.toString();
    }

    private static Database database(Group group) {
        Database database = group.get(Database.class);
        database.create("t").join();
        return database;
    }

    private static Key key(int number, int bytes) {
        return Key.of(ByteBuffer.allocate(bytes).putInt(number).array());
    }

    private static String rows(Group group, int count, int keyBytes, int valueBytes) {
        Database database = database(group);
        return calls(count, i -> database.put("t", key(i, keyBytes), new byte[valueBytes]));
    }

    private static String leases(Group group) {
        Database database = group.get(Database.class);
        return calls(262_144, i -> database.grantLease("t", Duration.ofHours(1)));
    }

    private static String transactions(Group group, int count, int writes, int valueBytes) {
        Database database = database(group);
        return calls(
                count,
                i -> database.transact(session -> {
                    IntStream.range(0, writes)
                            .forEach(each -> session.put("t", Key.of(i * writes + each), new byte[valueBytes]));
                    return i;
                }));
    }

    private static String changes(Group group, int types, int stateBytes, int count) {
        Control control = group.get(Control.class);
        ByteBuffer state = ByteBuffer.allocateDirect(stateBytes);
        ChangeHandler handler = new ChangeHandler() {
            @Override
            public ByteBuffer prepare(ChangeExecution execution) {
                return EMPTY;
            }

            @Override
            public ByteBuffer snapshot() {
                return state.duplicate();
            }
        };
        IntStream.range(0, types).forEach(type -> control.register("t" + type, handler));
        return calls(
                count, i -> control.submit(Change.of("t" + i % types, ByteBuffer.allocate(Change.ARGUMENT_LIMIT))));
    }

    private static String collectives(Group group, int count, int bytes) {
        Communicator communicator =
                group.get(Collectives.class).join("c", 1, FailureMode.SHRINK).join();
        byte[] data = new byte[bytes];
        return calls(count, i -> communicator.broadcast(data, 0));
    }

    public interface Echo {
        CompletableFuture<byte[]> echo(byte[] argument);
    }

    /** A service whose state is all its arguments. */
    private static final class Hoard implements Echo, Replicated {
        private final List<byte[]> arguments = new ArrayList<>();

        @Override
        public CompletableFuture<byte[]> echo(byte[] argument) {
            arguments.add(argument);
            return CompletableFuture.completedFuture(new byte[0]);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            for (byte[] argument : arguments) {
                out.write(argument);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            arguments.clear();
            for (byte[] next = in.readNBytes(250_000); next.length > 0; next = in.readNBytes(250_000)) {
                arguments.add(next);
            }
        }
    }

    private static final class Mirror implements Echo, Replicated {

        @Override
        public CompletableFuture<byte[]> echo(byte[] argument) {
            return CompletableFuture.completedFuture(argument);
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }
}
