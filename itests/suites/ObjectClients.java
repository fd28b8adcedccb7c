import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.consort.objects.LockLostException;

/**
 * A member with default settings, whose threads use a lock and a map, and report each call. The arguments are {@code
 * NAME ADDRESS SEEDS PROTOCOL WORKLOAD RANDOM_SEED}, where the workload is {@code bank} or {@code history}.
 *
 * <p>Each line of output is {@code NANOS THREAD EVENT}. The event before a call is {@code call METHOD KEY VALUE}. The
 * event after it is {@code ok RESULT}, {@code refused WHY} if the call had no effect, {@code unknown WHY}, or {@code
 * error WHY} if the API does not allow the exception.
 *
 * <p>Each line of input is a command. After {@code hold}, one thread reports {@code held} and waits: in the bank
 * between its read and its write, and otherwise before a read. After {@code resume}, it reports {@code resumed}. The
 * command {@code audit} reads the account.
 */
public final class ObjectClients {

    private static final long MAX_PAUSE_NANOS = 150_000_000;
    private static final String ACCOUNT = "account";
    private static final String[] KEYS = {"x", "y"};

    private final PrintStream events;
    private final DistributedLock lock;
    private final DistributedMap<String, String> map;
    private final AtomicBoolean shouldHold = new AtomicBoolean();
    private final Semaphore resumed = new Semaphore(0);
    private final AtomicLong values = new AtomicLong();

    private ObjectClients(Group group, PrintStream events) {
        this.events = events;
        lock = DistributedLock.of(group, ACCOUNT);
        map = DistributedMap.of(group, "values", String.class, String.class);
    }

    public static void main(String[] arguments) throws IOException {
        PrintStream events = System.out;
        System.setOut(System.err);
        Node node = Node.start(NodeSettings.named(arguments[0]).with("tcp", "bind", arguments[1]));
        Group group = node.join(GroupSettings.named("objects")
                .seeds(arguments[2].split(","))
                .protocol(arguments[3])
                .with("security.unprotected", "true"));
        group.joined().join();
        ObjectClients clients = new ObjectClients(group, events);
        Random seeds = new Random(Long.parseLong(arguments[5]));
        if (arguments[4].equals("bank")) {
            start("teller1", seeds, random -> clients.deposit());
            start("teller2", seeds, random -> clients.deposit());
        } else {
            // A write blocks on a member that is cut off, so the readers have threads of their own.
            start("writer", seeds, clients::write);
            start("reader1", seeds, clients::read);
            start("reader2", seeds, clients::read);
        }
        clients.runCommands();
        Runtime.getRuntime().halt(0);
    }

    private static void start(String name, Random seeds, Consumer<Random> step) {
        Random random = new Random(seeds.nextLong());
        Runnable steps = () -> {
            while (true) {
                step.accept(random);
                LockSupport.parkNanos(random.nextLong(MAX_PAUSE_NANOS));
            }
        };
        new Thread(steps, name).start();
    }

    private void runCommands() throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String command = in.readLine(); command != null; command = in.readLine()) {
            switch (command) {
                case "hold" -> shouldHold.set(true);
                case "resume" -> resumed.release();
                case "audit" -> call("audit", ACCOUNT, "-", () -> underLock(() -> map.get(ACCOUNT)));
                default -> throw new IllegalArgumentException("unknown command: " + command);
            }
        }
    }

    /** The account lists its deposits. In a sum, a deposit with an unknown outcome could hide the loss of another. */
    private void deposit() {
        String deposit = uniqueValue();
        call("deposit", ACCOUNT, deposit, () -> underLock(() -> {
            String deposits = map.get(ACCOUNT);
            holdIfAsked();
            map.put(ACCOUNT, deposits == null ? deposit : deposits + " " + deposit);
            return "-";
        }));
    }

    private Object underLock(Supplier<Object> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            try {
                lock.unlock();
            } catch (LockLostException e) {
                // The action's outcome stands: a put that has returned is acknowledged.
                System.err.println("unlock: " + e);
            }
        }
    }

    private void write(Random random) {
        String key = KEYS[random.nextInt(KEYS.length)];
        if (random.nextInt(3) == 0) {
            call("remove", key, "-", () -> map.remove(key));
        } else {
            String value = uniqueValue();
            call("put", key, value, () -> map.put(key, value));
        }
    }

    private void read(Random random) {
        String key = KEYS[random.nextInt(KEYS.length)];
        holdIfAsked();
        switch (random.nextInt(4)) {
            case 0 -> call("size", "-", "-", map::size);
            case 1 -> call("containsKey", key, "-", () -> map.containsKey(key));
            default -> call("get", key, "-", () -> map.get(key));
        }
    }

    private String uniqueValue() {
        return ProcessHandle.current().pid() + "-" + values.incrementAndGet();
    }

    private void holdIfAsked() {
        if (shouldHold.getAndSet(false)) {
            report("held");
            resumed.acquireUninterruptibly();
            report("resumed");
        }
    }

    private void call(String method, String key, String value, Supplier<Object> call) {
        report("call " + method + " " + key + " " + value);
        try {
            report("ok " + call.get());
        } catch (NotExecutedException | RejectedException | LockLostException e) {
            report("refused " + e);
        } catch (OutcomeUnknownException e) {
            report("unknown " + e);
        } catch (RuntimeException e) {
            e.printStackTrace();
            report("error " + e);
        }
    }

    private void report(String event) {
        events.println(System.nanoTime() + " " + Thread.currentThread().getName() + " " + event.replace('\n', ' '));
    }
}
