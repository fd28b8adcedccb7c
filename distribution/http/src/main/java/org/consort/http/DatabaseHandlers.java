package org.consort.http;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;

/** The database: tables, rows, transactions. */
final class DatabaseHandlers {

    private static final String TABLE = "/v1/groups/{group}/tables/{table}";
    private static final long ROWS = 100;
    private static final long MOST_ROWS = 1000;

    private DatabaseHandlers() {}

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups/{group}/tables", DatabaseHandlers::tables),
                Route.of("PUT", TABLE, DatabaseHandlers::create).fields("quotaBytes"),
                Route.get(TABLE + "/rows", DatabaseHandlers::scan).query("prefix", "from", "to", "limit", "read"),
                Route.get(TABLE + "/row", DatabaseHandlers::get).query("key", "read"),
                Route.of("PUT", TABLE + "/row", DatabaseHandlers::put).query("key", "revision"),
                Route.of("DELETE", TABLE + "/row", DatabaseHandlers::delete).query("key"),
                Route.of("POST", "/v1/groups/{group}/transactions", DatabaseHandlers::transact)
                        .fields("steps", "lock", "token", "unlock"));
    }

    private static ApiResponse tables(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "tables",
                request.model(Database.class).tables().values().stream()
                        .map(DatabaseHandlers::facts)
                        .toList()));
    }

    private static Map<String, Object> facts(TableInfo info) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", info.name());
        facts.put("revision", info.revision());
        facts.put("rows", info.rows());
        facts.put("bytes", info.bytes());
        facts.put("quotaBytes", info.quotaBytes());
        return facts;
    }

    private static ApiResponse create(ApiRequest request) throws InterruptedException {
        protect(request, request.variable("table"));
        long quota = request.fields().numberIf("quotaBytes").orElse(TableInfo.DEFAULT_QUOTA_BYTES);
        Database database = request.model(Database.class);
        return acked(Outcomes.done(request, () -> database.create(request.variable("table"), quota)));
    }

    private static ApiResponse acked(Outcome.Done<Long> done) {
        return ApiResponse.acked(done.receipt(), Map.of("revision", done.value()));
    }

    private static ApiResponse get(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        protect(request, request.variable("table"));
        return reading(request, reading -> {
            Row row = reading.get(request.variable("table"), key)
                    .orElseThrow(() -> new Problem(Problem.NOT_FOUND, "no-such-row", "no row '" + key + "'")
                            .with("revision", reading.revision()));
            return ApiResponse.of(facts(row));
        });
    }

    private static ApiResponse scan(ApiRequest request) throws InterruptedException {
        long limit = request.query().number("limit").orElse(ROWS);
        if (limit < 1 || limit > MOST_ROWS) {
            throw Query.wrong("limit", "must be from 1 to " + MOST_ROWS);
        }
        KeyRange range = request.ask(() -> range(request.query()));
        protect(request, request.variable("table"));
        return reading(request, reading -> {
            List<Row> rows = reading.scan(request.variable("table"), range, (int) limit);
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("revision", reading.revision());
            facts.put("rows", rows.stream().map(DatabaseHandlers::facts).toList());
            facts.put("complete", rows.size() < limit);
            return ApiResponse.of(facts);
        });
    }

    private static KeyRange range(Query query) {
        if (query.bytes("prefix").isPresent()) {
            if (query.bytes("from").isPresent() || query.bytes("to").isPresent()) {
                throw Query.wrong("prefix", "cannot be combined with 'from' and 'to'");
            }
            return KeyRange.prefix(Key.of(query.bytes("prefix").get()));
        }
        return new KeyRange(
                query.bytes("from").map(Key::of).orElse(Key.FIRST),
                query.bytes("to").map(Key::of));
    }

    /**
     * Reads from one revision: this node's state for a local read or, for a linearizable one, a state with every write
     * that was acknowledged before.
     */
    private static ApiResponse reading(ApiRequest request, Function<DatabaseSnapshot, ApiResponse> response)
            throws InterruptedException {
        Database database = request.model(Database.class);
        DatabaseSnapshot opened = request.isLocal()
                ? Outcomes.now(request, database::snapshot)
                : Outcomes.done(request, database::linearizableSnapshot).value();
        try (DatabaseSnapshot reading = opened) {
            return Outcomes.now(request, () -> response.apply(reading));
        }
    }

    private static ApiResponse put(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        Optional<Long> revision = request.query().number("revision");
        byte[] value = request.bytes();
        Database database = request.model(Database.class);
        String table = request.variable("table");
        protectWrite(request, table);
        return acked(Outcomes.done(
                request,
                () -> revision.isPresent()
                        ? database.putIfRevision(table, key, revision.get(), value)
                        : database.put(table, key, value)));
    }

    private static ApiResponse delete(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        Database database = request.model(Database.class);
        protectWrite(request, request.variable("table"));
        return acked(Outcomes.done(request, () -> database.delete(request.variable("table"), key)));
    }

    /**
     * The scheduler's rows contain commands that members will run, and their environment variables, so access requires a token. So do locks, which stop it.
     * So do the users of the etcd front end, and a table that has such users, whose permissions this API would bypass.
     */
    private static void protect(ApiRequest request, String table) {
        if (table.startsWith("scheduler.")) {
            request.wantToken(JobHandlers.COMMANDS);
        } else if (table.startsWith("etcd.") || hasEtcdUsers(request, table)) {
            request.wantToken("table '" + table + "' is protected by the users of the etcd front end");
        }
    }

    private static boolean hasEtcdUsers(ApiRequest request, String table) {
        Database database = request.model(Database.class);
        return Outcomes.now(request, () -> database.get("etcd.auth", Key.of(table)))
                .isPresent();
    }

    /** A write to the tables of the distributed objects, or a lock on them, can give a group two leaders, or the same ID twice. */
    static void protectWrite(ApiRequest request, String table) {
        protect(request, table);
        if (table.startsWith("objects.")) {
            request.wantToken("table '" + table + "' belongs to the locks, counters and queues of applications");
        }
    }

    private static Key key(ApiRequest request) {
        byte[] key = request.query().bytes("key").orElseThrow(() -> Query.missing("key"));
        return request.ask(() -> Key.of(key));
    }

    private static ApiResponse transact(ApiRequest request) throws InterruptedException {
        Transaction transaction = request.ask(() -> TransactionJson.transaction(request.fields()));
        for (TransactionStep step : transaction.steps()) {
            if (step instanceof TransactionStep.OnTable onTable) {
                protectWrite(request, onTable.table());
            }
        }
        Database database = request.model(Database.class);
        Outcome.Done<CommitResult> done = Outcomes.done(request, () -> database.submit(transaction));
        List<Object> rows = new ArrayList<>();
        done.value()
                .rows()
                .forEach(row -> rows.add(row.map(DatabaseHandlers::facts).orElse(Map.of())));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("revision", done.value().revision());
        facts.put("rows", rows);
        return ApiResponse.acked(done.receipt(), facts);
    }

    private static Map<String, Object> facts(Row row) {
        Map<String, Object> facts = new LinkedHashMap<>();
        putKey(facts, row.key());
        facts.put("revision", row.revision());
        GroupJson.putBytes(facts, row.value());
        return facts;
    }

    /** Adds a key: as {@code key} if it is valid UTF-8, else as {@code keyBase64}. */
    static void putKey(Map<String, Object> facts, Key key) {
        byte[] bytes = key.bytes();
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (java.util.Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            facts.put("key", text);
        } else {
            facts.put("keyBase64", Base64.getEncoder().encodeToString(bytes));
        }
    }
}
