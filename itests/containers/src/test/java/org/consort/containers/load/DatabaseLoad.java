package org.consort.containers.load;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/**
 * An application bundle that puts load on the database. It looks up the database of the group {@code test} in the
 * service registry, as {@code @Reference(target = "(consort.group=test)")} would. It writes a new row whenever a write
 * completes, watches the table, and counts the outcomes and events.
 */
public final class DatabaseLoad extends Load {

    private static final String TABLE = "rows";
    private static final int WINDOW = 8;
    private static final long PAUSE_NANOS = 2_000_000;

    private final Semaphore window = new Semaphore(WINDOW);
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final RecordingListener listener = new RecordingListener();
    private volatile Database database;

    public DatabaseLoad() {
        super("database");
    }

    @Override
    List<Runnable> tasks() {
        return List.of(this::run);
    }

    private void run() {
        String own = context.getProperty("consort.home");
        for (long number = 0; runs; ) {
            Database to = find();
            if (to == null || !submits || !window.tryAcquire()) {
                LockSupport.parkNanos(PAUSE_NANOS);
                continue;
            }
            write(to, own.hashCode() + "/" + number++);
        }
    }

    private void write(Database to, String row) {
        try {
            Outcome.of(to.putIfRevision(TABLE, Key.of(row), 0, row.getBytes(StandardCharsets.UTF_8)))
                    .thenAccept(reply -> {
                        onReply(to, row, reply);
                        window.release();
                    });
        } catch (RuntimeException e) {
            count(e.toString());
            window.release();
        }
    }

    private void onReply(Database to, String row, Outcome<Long> reply) {
        if (reply instanceof Outcome.Done<Long> done) {
            acknowledged.put(row, done.value());
        } else if (reply.isRejected(DatabaseError.NO_SUCH_TABLE)) {
            to.create(TABLE);
        } else if (reply instanceof Outcome.NotExecuted<Long> no) {
            count(no.reason().name());
            LockSupport.parkNanos(PAUSE_NANOS);
        } else {
            count(reply.toString());
        }
    }

    /** Returns the database service, which is cached after the first successful lookup. */
    private Database find() {
        if (database == null) {
            try {
                Database there = service(Database.class, "");
                if (there != null) {
                    there.watch(Watch.from(1, TABLE, KeyRange.all()), listener);
                    database = there;
                }
            } catch (RuntimeException e) {
                count(e.toString());
            }
        }
        return database;
    }

    @Override
    void report(String command, Map<String, String> all) {
        all.put("open", String.valueOf(WINDOW - window.availablePermits()));
        all.put("acknowledged", String.valueOf(acknowledged.size()));
        all.put("observed", String.valueOf(listener.observed.get()));
        all.put("compacted", String.valueOf(listener.compacted.get()));
        all.put("disordered", String.valueOf(listener.disordered.get()));
        if (command.equals("rows") && database != null) {
            List<Row> rows = rows();
            Map<String, Long> there = new TreeMap<>();
            rows.forEach(row -> there.put(row.text(), row.revision()));
            all.put("rows", String.valueOf(rows.size()));
            all.put("digest", String.valueOf(there.hashCode()));
            all.put(
                    "lost",
                    acknowledged.entrySet().stream()
                                    .filter(one -> !one.getValue().equals(there.get(one.getKey())))
                                    .count()
                            + "");
        }
    }

    private List<Row> rows() {
        try (DatabaseSnapshot reading = database.snapshot()) {
            return reading.scan(TABLE, KeyRange.all(), Integer.MAX_VALUE);
        }
    }

    /** Counts the watch events, including those that are out of order or duplicated. */
    private static final class RecordingListener implements WatchListener {
        private final AtomicLong observed = new AtomicLong();
        private final AtomicLong compacted = new AtomicLong();
        private final AtomicLong disordered = new AtomicLong();
        private long last;

        @Override
        public void changed(long revision, List<RowEvent> events) {
            observed.addAndGet(events.size());
            if (revision <= last) {
                disordered.incrementAndGet();
            }
            last = revision;
        }

        @Override
        public void compacted(long after, long to) {
            compacted.incrementAndGet();
        }
    }
}
