package org.consort.containers.faults;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;

/**
 * A program that runs one member of a group. It writes rows one at a time, and prints a line for each acknowledged row.
 * It answers each command on standard input with one line, and exits at the end of its input.
 */
final class MemberProgram {

    static final String ACKNOWLEDGED = "acknowledged";

    /** The number of large rows, and the size of each row. */
    static final int LARGE_ROWS = 320;

    static final int LARGE_ROW_BYTES = 32_000;

    private static final String TABLE = "rows";
    private static final String LARGE_TABLE = "large-rows";
    private static final long WRITE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Group group;
    private final Database database;
    /** The prefix of this process's row keys. No other process uses it, not even a later process of the same node. */
    private final String writer;

    private final List<Closeable> files = new ArrayList<>();

    private Thread fileOpener;
    private volatile boolean usesDescriptors;

    /** Held during each write. The command "stop writing" acquires it to pause the writes. */
    private final Semaphore writing = new Semaphore(1);

    private MemberProgram(Group group, String node) {
        this.group = group;
        this.database = group.get(Database.class);
        this.writer = node + "-" + System.currentTimeMillis() + "-";
    }

    /** The arguments are the node's name, the address and port to listen on, and the seeds. */
    public static void main(String[] arguments) throws Exception {
        Node node = Node.start(NodeSettings.named(arguments[0])
                .with("tcp", "bind", arguments[1])
                .with("tcp", "port", arguments[2]));
        Group group = node.join(GroupSettings.named("test")
                .with("security.unprotected", "true")
                .seeds(Arrays.copyOfRange(arguments, 3, arguments.length)));
        MemberProgram program = new MemberProgram(group, arguments[0]);
        new Thread(program::writeRows, "writer").start();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(line + " " + program.answer(line));
        }
        Runtime.getRuntime().halt(0);
    }

    private void writeRows() {
        for (int row = 1; ; row++) {
            writing.acquireUninterruptibly();
            write(writer + row);
            writing.release();
            LockSupport.parkNanos(WRITE_INTERVAL_NANOS);
        }
    }

    private void write(String key) {
        if (!database.tables().containsKey(TABLE)) {
            Outcome.of(database.create(TABLE)).join();
        }
        if (Outcome.of(database.put(TABLE, Key.of(key), new byte[0])).join() instanceof Outcome.Done<Long> done) {
            System.out.println(ACKNOWLEDGED + " " + done.receipt() + " " + key);
        }
    }

    private String answer(String command) throws Exception {
        return switch (command) {
            case "state" -> state();
            case "oldest" -> group.view().members().get(0).name();
            case "submit large message" ->
                group.submit(ByteBuffer.allocate(LARGE_ROW_BYTES)).toString();
            case "why" -> group.stateDetail();
            case "rows" -> rows();
            case "stop writing" -> {
                writing.acquire();
                yield "done";
            }
            case "start writing" -> {
                writing.release();
                yield "done";
            }
            case "use all file descriptors" -> useAllDescriptors();
            case "free file descriptors" -> freeDescriptors();
            case "write large rows" -> writeLargeRows();
            case "delete large rows" ->
                Outcome.of(database.drop(LARGE_TABLE).thenCompose(database::compact))
                        .join()
                        .toString();
            default -> throw new IllegalArgumentException(command);
        };
    }

    /** Returns the state and the members, for example {@code ACTIVE n1,n2}. */
    private String state() {
        Group.State state = group.state();
        if (state == Group.State.JOINING) {
            return state + " " + group.stateDetail();
        }
        return state
                + group.view().members().stream().map(Member::name).sorted().collect(Collectors.joining(",", " ", ""));
    }

    /** Returns the keys of all rows that this member has, separated by spaces. */
    private String rows() {
        if (!database.tables().containsKey(TABLE)) {
            return "";
        }
        try (DatabaseSnapshot now = database.snapshot()) {
            return now.scan(TABLE, KeyRange.all(), Integer.MAX_VALUE).stream()
                    .map(row -> row.key().toString())
                    .collect(Collectors.joining(" "));
        }
    }

    /** Keeps opening files until told to stop, so that descriptors that become free are used up too. */
    private void useDescriptors() {
        while (usesDescriptors) {
            try {
                files.add(new FileInputStream("/dev/null"));
            } catch (IOException none) {
                LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(100));
            }
        }
    }

    private String useAllDescriptors() {
        usesDescriptors = true;
        fileOpener = new Thread(this::useDescriptors, "fileOpener");
        fileOpener.start();
        return "done";
    }

    private String freeDescriptors() throws Exception {
        usesDescriptors = false;
        fileOpener.join();
        for (Closeable file : files) {
            file.close();
        }
        files.clear();
        return "done";
    }

    private String writeLargeRows() {
        database.create(LARGE_TABLE).join();
        byte[] value = new byte[LARGE_ROW_BYTES];
        new Random(1).nextBytes(value);
        for (int i = 0; i < LARGE_ROWS; i++) {
            database.put(LARGE_TABLE, Key.of(i), value).join();
        }
        return "done";
    }
}
