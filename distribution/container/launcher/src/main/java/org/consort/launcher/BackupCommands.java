package org.consort.launcher;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.Json;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.runtime.PrivateDirectory;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.FormatOne;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.OfflineModel;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.backup.SavedState;
import org.consort.host.durable.storage.LastViewFile;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.durable.storage.LogOwner;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.internal.Daemons;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.TrustedPaths;
import org.consort.launcher.migration.Migration;
import org.consort.launcher.migration.OldBackup;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code consort backup}, {@code restore}, {@code log} and {@code migrate}. See
 * {@code docs/operations/backup.md}.
 */
public final class BackupCommands {

    private static final int ROWS_AT_ONCE = 1024;
    private static final long PROGRESS_SECONDS = 5;

    private final Path home;
    private final AtomicLong readBytes = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final PrintStream out;
    private final PrintStream errors;

    BackupCommands(Path home, OutputStream out, PrintStream errors) {
        this.home = home;
        this.out = new PrintStream(new BufferedOutputStream(out), false, StandardCharsets.UTF_8);
        this.errors = errors;
    }

    /** Runs a command, reports its progress, and returns the exit code. */
    public static int run(String verb, CommandLine line, Path home) {
        BackupCommands commands = new BackupCommands(home, System.out, System.err);
        Executors.newSingleThreadScheduledExecutor(task -> Daemons.create(task, "consort-progress"))
                .scheduleWithFixedDelay(commands::printProgress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        return commands.run(verb, line);
    }

    private void printProgress() {
        errors.println(
                "consort: " + (readBytes.get() >> 20) + " MiB read, " + (writtenBytes.get() >> 20) + " MiB written");
    }

    int run(String verb, CommandLine line) {
        try {
            switch (verb) {
                case "backup" -> backup(line);
                case "restore" -> restore(line);
                case "migrate" -> migrate(line);
                default -> log(line);
            }
            if (out.checkError() || System.out.checkError()) {
                throw new IOException("the output is incomplete, because it could not be written");
            }
            return 0;

        } catch (NoSuchFileException e) {
            errors.println("consort: " + e.getFile() + " does not exist");
        } catch (AccessDeniedException e) {
            errors.println("consort: permission denied: " + e.getFile());
        } catch (IOException | IllegalStateException e) {
            errors.println("consort: " + e.getMessage());
        } catch (OutOfMemoryError e) {
            errors.println("consort: out of memory: set a larger heap, as in JDK_JAVA_OPTIONS=-Xmx8g");
        }
        return CommandException.FAILED;
    }

    private void backup(CommandLine line) throws IOException {
        Path file = operand(line, 0);
        String group =
                line.value("--group").map(name -> " '" + checkGroup(name) + "'").orElse("");
        SavedState saved = create(file, to -> {
            if (new AdminSocket(home).run("consort:backup --binary" + group, to) != 0) {
                throw new IOException("no backup was taken");
            }
        });
        out.println("saved " + describe(saved) + " in " + file);
        printLabel(saved, out);
    }

    private void restore(CommandLine line) throws IOException {
        Path file = operand(line, 0);
        String own = readBackup(file).group();
        Path log = line.has("--to")
                ? path(line.value("--to").orElseThrow())
                : logInHome(checkGroup(line.value("--group").orElse(own)));
        PrivateDirectory.create(log);
        // Listing the files also locks the directory, so that no node can use it during the restore.
        try (Disk disk = new JvmDisk(log)) {
            if (!disk.names().stream().allMatch(name -> name.equals("lock") || LastViewFile.isOwn(name))) {
                throw new IOException(log + " is not empty, so nothing was restored: move the directory away first");
            }
            SavedState saved = create(log.resolve(LogFiles.BACKUP), to -> Files.copy(file, to));
            // The restored group is a new one, and must not wait for the members of the old one.
            new LastViewFile(disk).delete();
            forceName(log);
            out.println("restored " + describe(saved) + " to " + log);
            printLabel(saved, out);
            ProtocolStack stack = saved.head().stack();
            out.println("Its stack is \"" + new ProtocolStack(stack.protocol(), stack.settings())
                    + "\". The group gets that stack, unless this node's configuration sets 'protocol'.");
            out.println("Start this node first, and then the other nodes without their logs.");
        }
    }

    private Path logInHome(String group) throws IOException {
        // Otherwise root would leave files in another user's home that the container can't open.
        new TrustedPaths(ContainerHome.fromSystemProperties().base()).checkHome(home, "--home");
        EtcFolder etc = new EtcFolder(home);
        if (!etc.exists()) {
            throw new IOException("no container home in " + home + ": 'consort create' makes one");
        }
        Path data = etc.dataDirectory();
        if (ContainerProcess.in(home).isPresent()) {
            throw new IOException("the node in " + home + " is running, so nothing was restored: stop all nodes first");
        }
        for (String pid : etc.startingWith("org.consort.group")) {
            if (group.equals(etc.read(pid).get("name"))) {
                return data.resolve("log-" + group);
            }
        }
        throw new IOException("group '" + group + "' is not configured in " + home
                + ": configure it, or choose another one with --group");
    }

    private void log(CommandLine line) throws IOException {
        Path path = operand(line, 1);
        String verb = line.operands(2).get(0);
        if (!verb.equals("export")
                && (line.has("--to") || !List.of("verify", "dump").contains(verb))) {
            throw new IllegalArgumentException("expected verify, dump or export, and --to only with export");
        }
        try (FileChannel unused = lockLog(path)) {
            Disk log = new ReadOnlyDisk(path, readBytes::addAndGet);
            SavedState all = Files.isDirectory(path) ? OfflineLog.read(log) : readBackup(path);
            SavedState saved = line.value("--until")
                    .map(BackupCommands::index)
                    .map(all::until)
                    .orElse(all);
            if (saved.committedIndex() < saved.lastIndex()) {
                errors.println(
                        "consort: this log does not show whether the entries after index " + saved.committedIndex()
                                + " were committed. They are included, because they may have been acknowledged");
            }
            if (Files.isDirectory(path) && LogOwner.isMissing(log)) {
                errors.println(
                        "consort: the file 'owner' is missing, so no node starts with this log. It can still be exported");
            }
            if (Files.isDirectory(path) && Migration.isNeeded(saved.snapshot())) {
                errors.println(
                        "consort: this log has format 1: convert it, or an export of it, with 'consort migrate'");
            }
            // An export has format 2, so no node would check its entries.
            if (Files.isDirectory(path) && verb.equals("export") && FormatOne.isPossible(log, saved.head())) {
                FormatOne.check(log, saved, OfflineModel.factory(Database.class));
            }
            if (verb.equals("verify")) {
                out.println("no damage found: " + describe(saved));
                printLabel(saved, out);
            } else if (verb.equals("dump")) {
                printLabel(saved, errors);
                saved.dump(out::println);
            } else if (line.has("--to")) {
                Path file = path(line.value("--to").orElseThrow());
                SavedState copy = create(file, to -> BackupFile.write(saved, Instant.now(), to));
                out.println("saved " + describe(copy) + " in " + file);
                printLabel(copy, out);
            } else {
                printLabel(saved, errors);
                printRows(OfflineModel.load(saved, Database.class));
            }
        }
    }

    private void migrate(CommandLine line) throws IOException {
        List<String> paths = line.operands(Integer.MAX_VALUE);
        if (paths.isEmpty() || !line.has("--to")) {
            throw new IllegalArgumentException("expected a backup or the nodes' logs, and --to FILE");
        }
        // The snapshots are read again during the conversion, so the logs stay locked until it has ended.
        List<FileChannel> locks = new ArrayList<>();
        try {
            Map<Path, SavedState> copies = new LinkedHashMap<>();
            List<String> names = new ArrayList<>();
            for (String given : paths) {
                Path path = path(given);
                // A JVM can't lock a file twice.
                if (!copies.containsKey(path.toRealPath())) {
                    Optional.ofNullable(lockLog(path)).ifPresent(locks::add);
                    copies.put(path.toRealPath(), readFormat1(path));
                    names.add(given);
                }
            }
            Migration migration = new Migration(List.copyOf(copies.values()));
            out.println("converting " + names.get(migration.latestIndex()));
            convert(migration, line);
        } finally {
            for (FileChannel lock : locks) {
                lock.close();
            }
        }
    }

    private SavedState readFormat1(Path path) throws IOException {
        return Files.isDirectory(path)
                ? OfflineLog.read(new ReadOnlyDisk(path, readBytes::addAndGet))
                : OldBackup.read(
                        new ReadOnlyDisk(folderOf(path), readBytes::addAndGet),
                        path.toString(),
                        Files.getLastModifiedTime(path).toInstant());
    }

    private void convert(Migration migration, CommandLine line) throws IOException {
        Path file = path(line.value("--to").orElseThrow());
        SavedState saved = create(file, to -> migration.convert(new TreeSet<>(line.values("--drop-service")), to));
        out.println("saved " + describe(saved) + " in " + file);
        printLabel(saved, out);
        out.println(
                "Move the old logs away on all nodes, and then run 'consort restore' with this file on one of them.");
    }

    /** Keeps nodes away from a log until the result is closed. Returns null if the path has no lock file. */
    private static @Nullable FileChannel lockLog(Path path) throws IOException {
        Path lock = path.resolve("lock");
        FileChannel locked = Files.exists(lock) ? FileChannel.open(lock) : null;
        if (locked != null && locked.tryLock(0, Long.MAX_VALUE, true) == null) {
            locked.close();
            throw new IOException(path + " is in use: stop its node, or run 'consort backup'");
        }
        return locked;
    }

    private void printRows(Database database) {
        try (DatabaseSnapshot snapshot = database.snapshot()) {
            for (String table : new TreeSet<>(database.tables().keySet())) {
                List<Row> rows = snapshot.scan(table, KeyRange.all(), ROWS_AT_ONCE);
                while (!rows.isEmpty()) {
                    rows.forEach(row -> printRow(table, row));
                    rows = snapshot.scan(
                            table,
                            new KeyRange(rows.get(rows.size() - 1).key().next(), Optional.empty()),
                            ROWS_AT_ONCE);
                }
            }
        }
    }

    private void printRow(String table, Row row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("table", table);
        fields.put("key", Base64.getEncoder().encodeToString(row.key().bytes()));
        fields.put(
                "value",
                StandardCharsets.US_ASCII
                        .decode(Base64.getEncoder().encode(row.value()))
                        .toString());
        fields.put("revision", row.revision());
        String json = Json.text(fields);
        out.println(json);
        writtenBytes.addAndGet(json.length());
    }

    /**
     * Writes a backup that only the current user can read. The file gets its final name only after it has been flushed
     * to disk and verified.
     */
    private SavedState create(Path file, SnapshotFile.Content content) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " already exists: choose another name");
        }
        Path draft = Files.createTempFile(folderOf(file).toRealPath(), file.getFileName() + ".", ".part");
        draft.toFile().deleteOnExit();
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            content.writeTo(new FilterOutputStream(Channels.newOutputStream(channel)) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    this.out.write(bytes, offset, length);
                    writtenBytes.addAndGet(length);
                }
            });
            channel.force(true);
        }
        SavedState saved = readBackup(draft);
        Files.move(draft, file);
        forceName(file);
        return saved;
    }

    private static void forceName(Path file) throws IOException {
        try (Disk folder = new JvmDisk(folderOf(file))) {
            folder.forceNames();
        }
    }

    private SavedState readBackup(Path file) throws IOException {
        return BackupFile.read(new ReadOnlyDisk(folderOf(file), readBytes::addAndGet), file.toString());
    }

    private static Path folderOf(Path file) {
        return Objects.requireNonNullElse(file.getParent(), file);
    }

    private static String describe(SavedState saved) {
        return "group '" + saved.group() + "' up to index " + saved.lastIndex();
    }

    private static void printLabel(SavedState saved, PrintStream to) {
        saved.label().ifPresent(label -> to.println("The backup was " + label.describe() + "."));
    }

    private static String checkGroup(String name) {
        return GroupSettings.named(name).name();
    }

    private static long index(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("--until must be a log index, not '" + text + "'");
        }
        return Long.parseLong(text);
    }

    private static Path operand(CommandLine line, int at) {
        if (line.operands(2).size() != at + 1) {
            throw new IllegalArgumentException("wrong number of arguments");
        }
        return path(line.operands(2).get(at));
    }

    private static Path path(String given) {
        return Path.of(given).toAbsolutePath();
    }
}
