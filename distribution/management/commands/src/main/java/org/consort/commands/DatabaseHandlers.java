package org.consort.commands;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;

/** The commands and routes for database tables, rows and transactions. */
final class DatabaseHandlers {

    private static final String TABLE = "/v1/groups/{group}/tables/{table}";

    private DatabaseHandlers() {}

    static List<Command> commands() {

        return List.of(
                new Command("db tables", "List the tables", "GET ~/tables")
                        .prints("tables: table=name revision rows bytes quota=quotaBytes"),
                new Command("db create TABLE [--quota SIZE]", "Create a table", "PUT ~/tables/{TABLE}")
                        .sends("{'quotaBytes': '--quota'}")
                        .prints("revision")
                        .example("stock --quota 16MiB"),
                new Command("db drop TABLE [--force]", "Delete a table", "DELETE ~/tables/{TABLE}")
                        .destroys("all rows of '{TABLE}'")
                        .prints("revision"),
                new Command(
                                "db get TABLE KEY [--local]",
                                "Read a row; --local may return a stale one",
                                "GET ~/tables/{TABLE}/row?key={KEY}&read=local{--local}")
                        .prints("key revision value=text|base64"),
                new Command(
                                "db put TABLE KEY VALUE [--if REVISION]",
                                "Write a row",
                                "PUT ~/tables/{TABLE}/row?key={KEY}&revision={--if}")
                        .sends("VALUE")
                        .prints("revision")
                        .example("stock chairs twelve"),
                new Command("db delete TABLE KEY", "Delete a row", "DELETE ~/tables/{TABLE}/row?key={KEY}")
                        .prints("revision"),
                new Command(
                                "db scan TABLE [PREFIX] [--limit N] [--local]",
                                "List rows, 100 by default",
                                "GET ~/tables/{TABLE}/rows?prefix={PREFIX}&limit={--limit}&read=local{--local}")
                        .prints("rows: key=key|keyBase64 revision value=text|base64"));
    }

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups/{group}/tables", DatabaseHandlers::tables),
                Route.of("PUT", TABLE, DatabaseHandlers::create).fields("quotaBytes"),
                Route.get(TABLE + "/rows", DatabaseHandlers::scan).query("prefix", "from", "to", "limit", "read"),
                Route.get(TABLE + "/row", DatabaseHandlers::get).query("key", "read"),
                Route.of("PUT", TABLE + "/row", DatabaseHandlers::put).query("key", "revision"),
                Route.of("DELETE", TABLE + "/row", DatabaseHandlers::delete).query("key"),
                Route.of("POST", "/v1/groups/{group}/transactions", DatabaseHandlers::transact)
                        .fields("steps", "lock", "token", "unlock"),
                Route.of("DELETE", TABLE, DatabaseHandlers::drop).localOnly());
    }

    private static ApiResponse tables(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "tables",
                new ClientDatabase(request)
                        .tables().stream().map(DatabaseHandlers::facts).toList()));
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
        long quota = request.fields().numberIf("quotaBytes").orElse(TableInfo.DEFAULT_QUOTA_BYTES);
        ClientDatabase database = new ClientDatabase(request);
        return acked(Outcomes.done(request, () -> database.create(request.variable("table"), quota)));
    }

    private static ApiResponse drop(ApiRequest request) throws InterruptedException {
        return acked(Outcomes.done(request, () -> new ClientDatabase(request).drop(request.variable("table"))));
    }

    private static ApiResponse acked(Outcome.Done<Long> done) {
        return ApiResponse.acked(done.receipt(), Map.of("revision", done.value()));
    }

    private static ApiResponse get(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        return new ClientDatabase(request).read(request.variable("table"), reading -> {
            Row row = reading.get(key)
                    .orElseThrow(() -> new Problem(Problem.NOT_FOUND, "no-such-row", "no row '" + key + "'")
                            .with("revision", reading.revision()));
            return ApiResponse.of(facts(row));
        });
    }

    private static ApiResponse scan(ApiRequest request) throws InterruptedException {
        int limit = request.limit();
        KeyRange range = request.call(() -> range(request.query()));
        return new ClientDatabase(request).read(request.variable("table"), reading -> {
            List<Row> rows = reading.scan(range, limit);
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("revision", reading.revision());
            List<Map<String, Object>> page = page(rows);
            facts.put("rows", page);
            facts.put("complete", page.size() == rows.size() && rows.size() < limit);
            return ApiResponse.of(facts);
        });
    }

    /** Returns the first row, and as many of the following ones as fit into the memory for responses. */
    private static List<Map<String, Object>> page(List<Row> rows) {
        List<Map<String, Object>> page = new ArrayList<>();
        long roomBytes = ApiResponse.limitBytes();
        for (Row row : rows) {
            Map<String, Object> facts = facts(row);
            roomBytes -= Json.length(facts) + 1;
            if (roomBytes < 0 && !page.isEmpty()) {
                break;
            }
            page.add(facts);
        }
        return page;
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

    private static ApiResponse put(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        Optional<Long> revision = request.query().number("revision");
        byte[] value = request.bytes();
        ClientDatabase database = new ClientDatabase(request);
        String table = request.variable("table");
        return acked(Outcomes.done(
                request,
                () -> revision.isPresent()
                        ? database.putIfRevision(table, key, revision.get(), value)
                        : database.put(table, key, value)));
    }

    private static ApiResponse delete(ApiRequest request) throws InterruptedException {
        Key key = key(request);
        ClientDatabase database = new ClientDatabase(request);
        return acked(Outcomes.done(request, () -> database.delete(request.variable("table"), key)));
    }

    private static Key key(ApiRequest request) {
        byte[] key = request.query().bytes("key").orElseThrow(() -> Query.missing("key"));
        return request.call(() -> Key.of(key));
    }

    private static ApiResponse transact(ApiRequest request) throws InterruptedException {
        Transaction transaction = request.call(() -> TransactionJson.transaction(request.fields()));
        Outcome.Done<CommitResult> done = new ClientDatabase(request).commit(transaction);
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
        Json.putStoredBytes(facts, row.value());
        return facts;
    }

    /** Adds a key: as {@code key} if it is valid UTF-8, else as {@code keyBase64}. */
    static void putKey(Map<String, Object> facts, Key key) {
        StoredBytes bytes = StoredBytes.of(ByteBuffer.wrap(key.bytes()));
        facts.put(bytes.isText() ? "key" : "keyBase64", bytes.asString());
    }
}
