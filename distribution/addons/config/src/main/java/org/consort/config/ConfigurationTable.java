package org.consort.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** Keeps the history in a table of the group's database, with one row for each version. */
final class ConfigurationTable implements History {

    /** {@code SecretTables} reserves this table for operators. */
    static final String TABLE = "osgi.config";

    private final Group group;
    private final Database database;

    ConfigurationTable(Group group) {
        this.group = group;
        this.database = group.get(Database.class);
    }

    @Override
    public CompletableFuture<List<Version>> read(Predicate<String> pids, ToLongFunction<String> afterRevision) {
        return database.transact(context -> {
            List<Row> rows = context.scan(TABLE, KeyRange.all(), Integer.MAX_VALUE);
            List<Version> found = new ArrayList<>();
            for (int i = 0; i < rows.size(); i++) {
                String pid = pid(rows.get(i));
                boolean isLatest = i + 1 == rows.size() || !pid(rows.get(i + 1)).equals(pid);
                if (pids.test(pid) && (isLatest || rows.get(i).revision() > afterRevision.applyAsLong(pid))) {
                    found.add(version(rows.get(i)));
                }
            }
            found.sort(Comparator.comparingLong(Version::revision));
            return found;
        });
    }

    @Override
    public CompletableFuture<Optional<Version>> append(
            String pid, Function<Optional<Version>, Optional<Version>> next) {
        return database.transact(context -> {
            List<Row> rows = context.scan(TABLE, KeyRange.prefix(pid + "\0"), Integer.MAX_VALUE);
            Optional<Version> added =
                    next.apply(rows.stream().reduce((older, newer) -> newer).map(ConfigurationTable::version));
            if (added.isPresent()) {
                if (!accepts(group.self().name())) {
                    throw new IllegalArgumentException("this node is not in 'security.operators'");
                }
                String number = Long.toString(added.get().number());
                Key key = Key.of(pid + "\0" + "0".repeat(19 - number.length()) + number);
                context.put(TABLE, key, added.get().write(new ByteWriter()).toBytes());
                rows.subList(0, Math.max(0, rows.size() + 1 - KEPT_VERSIONS))
                        .forEach(old -> context.delete(TABLE, old.key()));
            }
            return added;
        });
    }

    @Override
    public boolean accepts(String member) {
        return group.spi().isOperator(member);
    }

    private static String pid(Row row) {
        return new String(row.key().bytes(), StandardCharsets.UTF_8).split("\0", 2)[0];
    }

    private static Version version(Row row) {
        ByteReader in = ByteReader.of(row.value());
        Version version = Version.read(
                in, row.revision(), row.writer().map(MemberId::name).orElse(""));
        in.atEnd();
        in.check(version.pid().equals(pid(row)), "a row has the version of another PID");
        return version;
    }
}
