package org.consort.shell;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.CommandSession;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockInfo;
import org.consort.database.Row;
import org.consort.spi.NameSuggestions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The command {@code consort:db}: tables, rows and locks of a group's database. */
@Component(
        service = DatabaseCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=consort", "osgi.command.function=db"})
public final class DatabaseCommands {

    static final String USAGE =
            "consort:db tables|create TABLE|drop TABLE|get TABLE KEY|put TABLE KEY VALUE|delete TABLE KEY|"
                    + "scan TABLE [PREFIX]|locks [--group GROUP] [--quota BYTES] [--if REVISION] [--limit N] [--local] [--force] [--wait SECONDS] [--json] [--watch]";
    private static final List<String> VERBS =
            List.of("tables", "create", "drop", "get", "put", "delete", "scan", "locks");
    private static final int MOST_WORDS = 4;

    private final GroupTracker groups = new GroupTracker();

    /** Called by Declarative Services. */
    @Activate
    public DatabaseCommands() {}

    /** Adds a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.add(group);
    }

    /** Removes a group. */
    public void removeGroup(Group group) {
        groups.remove(group);
    }

    /** Reads and writes a database. */
    public void db(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(USAGE, given);
        List<String> words = arguments.words(MOST_WORDS);
        String verb = words.isEmpty() ? "tables" : words.get(0);
        Asked asked = new Asked(arguments, words, database(arguments));
        TextTable table;
        try {
            table = table(verb, asked);
        } catch (ConsortException e) {
            throw new CommandFailure(e.detail());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
        table.print(session.getConsole(), arguments.has("--json"));
    }

    private static TextTable table(String verb, Asked asked) throws InterruptedException {
        return switch (verb) {
            case "tables" -> tables(asked);
            case "create" ->
                asked.revision(
                        asked.arguments.has("--quota")
                                ? asked.database.create(asked.word(1), asked.number("--quota"))
                                : asked.database.create(asked.word(1)));
            case "drop" -> asked.confirmed().revision(asked.database.drop(asked.word(1)));
            case "get" -> get(asked);
            case "put" -> asked.revision(put(asked));
            case "delete" -> asked.revision(asked.database.delete(asked.word(1), asked.key()));
            case "scan" -> scan(asked);
            case "locks" -> locks(asked);
            default ->
                throw asked.arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                        + NameSuggestions.to(verb, VERBS).get(0));
        };
    }

    private static TextTable tables(Asked asked) {
        TextTable table = new TextTable("table", "revision", "rows", "bytes", "quota");
        asked.database
                .tables()
                .values()
                .forEach(info -> table.row(info.name(), info.revision(), info.rows(), info.bytes(), info.quotaBytes()));
        return table;
    }

    private static CompletableFuture<Long> put(Asked asked) {
        byte[] value = asked.word(3).getBytes(StandardCharsets.UTF_8);
        return asked.arguments.has("--if")
                ? asked.database.putIfRevision(asked.word(1), asked.key(), asked.number("--if"), value)
                : asked.database.put(asked.word(1), asked.key(), value);
    }

    private static TextTable get(Asked asked) throws InterruptedException {
        try (DatabaseSnapshot reading = asked.reading()) {
            Row row = reading.get(asked.word(1), asked.key())
                    .orElseThrow(
                            () -> new CommandFailure("no row '" + asked.key() + "' at revision " + reading.revision()));
            return rows(List.of(row));
        }
    }

    private static TextTable scan(Asked asked) throws InterruptedException {
        KeyRange range = asked.words.size() > 2 ? KeyRange.prefix(asked.word(2)) : KeyRange.all();
        try (DatabaseSnapshot reading = asked.reading()) {
            return rows(reading.scan(asked.word(1), range, Math.max(1, asked.arguments.number("--limit", 100))));
        }
    }

    private static TextTable rows(List<Row> rows) {
        TextTable table = new TextTable("key", "revision", "value");
        rows.forEach(row -> table.row(row.key(), row.revision(), row.text()));
        return table;
    }

    private static TextTable locks(Asked asked) throws InterruptedException {
        TextTable table = new TextTable("lock", "member", "token", "scopes", "waitsfor");
        for (LockInfo lock : asked.answer(asked.database.locks())) {
            table.row(
                    lock.lock(),
                    lock.member(),
                    lock.token().map(Object::toString).orElse("-"),
                    lock.scopes().stream()
                            .map(scope -> scope.table() + scope.range() + (scope.exclusive() ? "x" : "s"))
                            .toList(),
                    lock.waitsFor());
        }
        return table;
    }

    private Database database(Arguments arguments) {
        String name = arguments.option("--group", "");
        Group group = name.isEmpty() ? groups.only() : groups.named(name);
        try {
            return group.get(Database.class);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("group '" + group.name() + "' has no database: " + e.getMessage());
        }
    }

    /** A command and the database that it is for. */
    private record Asked(Arguments arguments, List<String> words, Database database) {

        String word(int at) {
            if (words.size() <= at) {
                throw arguments.wrong("'" + words.get(0) + "' requires more arguments");
            }
            return words.get(at);
        }

        Key key() {
            return Key.of(word(2));
        }

        long number(String option) {
            String value = arguments.option(option, "0");
            if (!value.matches("[0-9]{1,18}")) {
                throw arguments.wrong(option + " must be a non-negative integer, not '" + value + "'");
            }
            return Long.parseLong(value);
        }

        Asked confirmed() {
            if (!arguments.has("--force")) {
                throw CommandFailure.unless("--force", "all rows of '" + word(1) + "' would be lost");
            }
            return this;
        }

        DatabaseSnapshot reading() throws InterruptedException {
            return arguments.has("--local") ? database.snapshot() : answer(database.linearizableSnapshot());
        }

        TextTable revision(CompletableFuture<Long> reply) throws InterruptedException {
            return new TextTable("revision").row(answer(reply));
        }

        <T> T answer(CompletableFuture<T> future) throws InterruptedException {
            return Outcomes.done(arguments, future).value();
        }
    }
}
