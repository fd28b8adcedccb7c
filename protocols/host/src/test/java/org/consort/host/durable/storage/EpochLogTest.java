package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.TimedDisk;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.spi.Frame;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a log on real files. The test decides when the storage thread runs. Each batch is written to its own segment.
 */
class EpochLogTest implements EpochLog.Owner {

    private final Deque<Runnable> storageTasks = new ArrayDeque<>();

    /** For each confirmation that records are stored, the records that were in the log files at that moment. */
    private final List<List<Long>> confirmed = new ArrayList<>();

    private final List<String> reports = new ArrayList<>();
    private boolean throwsError;
    private Path folder;
    private JvmDisk disk;
    private EpochLog.LogFolder logs;
    private EpochLog log;

    @BeforeEach
    void open(@TempDir Path parent) {
        folder = parent.resolve("log");
        disk = new JvmDisk(folder);
        TaskExecutor executor = new TaskExecutor() {
            @Override
            public boolean offer(Runnable task) {
                return storageTasks.add(task);
            }

            @Override
            public void close() {}
        };
        Disk failing = new TimedDisk(disk, this::readClock, new GroupCounters().fsyncs());
        logs = new EpochLog.LogFolder(failing, executor, 1, isNew -> {}, new AtomicLong());
        log = new EpochLog(1, logs, this);
        log.onSnapshotStable(0);
    }

    /**
     * The clock of the {@code TimedDisk}, which reads it around each fsync. A test can make it throw to simulate an
     * error during the fsync.
     */
    private long readClock() {
        if (throwsError) {
            throw new InternalError("of the test");
        }
        return 0;
    }

    @AfterEach
    void close() {
        log.close();
        runStorageThread();
        disk.close();
    }

    @Test
    void a_large_snapshot_is_synced_in_pieces() throws IOException {
        AtomicLong clockReads = new AtomicLong();
        Disk counted = new TimedDisk(disk, clockReads::incrementAndGet, new GroupCounters().fsyncs());

        new SnapshotFile(counted, 1, 1).write(out -> out.write(new byte[3 * SnapshotFile.SYNC_BYTES]));

        assertEquals(4, clockReads.get() / 2);
    }

    @Test
    void pending_retry_is_not_scheduled_twice_and_confirms_only_its_own_batch() throws IOException {
        Files.createFile(folder);
        sync(1);
        runStorageThread();
        assertNotEquals("", log.error());
        Files.delete(folder);
        sync(2);

        for (int second = 0; second < 4; second++) {
            log.tick(TimeUnit.SECONDS.toNanos(second));
        }
        runStorageThread();

        assertEquals(List.of(List.of(1L), List.of(1L, 2L)), confirmed);
        assertEquals(0, log.waitingBytes() - RecordBatch.HEADER_BYTES);
    }

    @Test
    void failed_disk_write_is_retried_until_it_succeeds() throws IOException {
        Files.createFile(folder);
        sync(1);

        for (int second = 0; second < 10; second++) {
            if (second == 7) {
                Files.delete(folder);
            }
            log.tick(TimeUnit.SECONDS.toNanos(second));
            runStorageThread();
        }

        assertEquals(List.of(List.of(1L)), confirmed);
        assertEquals("", log.error());
    }

    @Test
    void a_write_that_throws_an_error_is_reported_and_retried() {
        throwsError = true;
        sync(1);
        runStorageThread();
        assertEquals(List.of("java.lang.InternalError: of the test"), reports);
        throwsError = false;

        log.tick(0);
        log.tick(TimeUnit.SECONDS.toNanos(1));
        runStorageThread();

        assertEquals(List.of(List.of(1L)), confirmed);
        assertEquals("", log.error());
    }

    @Test
    void each_record_is_written_to_exactly_one_batch() {
        sync(1, 2, 3);
        runStorageThread();
        sync(4);
        sync(5);
        log.roll();
        sync(6);
        log.roll();
        sync(7);
        runStorageThread();

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L), confirmed.get(confirmed.size() - 1));
    }

    @Test
    void continuously_written_log_keeps_confirming_records_as_durable_after_a_compaction_starts() {
        sync(1);
        sync(2);
        log.roll();
        for (long record = 3; record <= 5; record++) {
            sync(record);
            storageTasks.remove().run();
        }
        assertEquals(List.of(1L, 2L, 3L, 4L), confirmed.get(confirmed.size() - 1));
    }

    @ParameterizedTest
    @CsvSource({
        "000001-000001-000001.log, false",
        "000001-000001-000001.log, true",
        "000001-000001.snapshot, false",
        "000001-000001.snapshot, true"
    })
    void after_a_finished_file_is_deleted_no_record_is_confirmed_until_the_next_snapshot(String file, boolean isBusy)
            throws IOException {
        sync(1);
        sync(2);
        publishSnapshot();
        Files.delete(folder.resolve(file));

        if (isBusy) {
            sync(3);
        }
        log.tick(0);
        sync(4);
        runStorageThread();
        assertFalse(confirmed.stream().anyMatch(records -> records.contains(4L)));

        log.roll();
        sync(5);
        publishSnapshot();
        log.tick(TimeUnit.SECONDS.toNanos(1));
        sync(6);
        runStorageThread();
        assertEquals(List.of(5L, 6L), confirmed.get(confirmed.size() - 1));
    }

    @ParameterizedTest
    @CsvSource({"000001-000001-000001.log", "000001-000001.snapshot"})
    void deleting_an_old_log_file_during_a_compaction_is_reported_and_stops_confirming_records(String file)
            throws IOException {
        sync(1);
        publishSnapshot();
        log.roll();
        sync(2);
        runStorageThread();
        Files.delete(folder.resolve(file));

        log.tick(0);
        sync(3);
        runStorageThread();

        assertFalse(confirmed.stream().anyMatch(records -> records.contains(3L)));
        assertEquals(List.of(log.error()), reports);
    }

    @Test
    void file_check_that_races_with_a_compaction_reports_no_false_loss() throws IOException {
        sync(1);
        publishSnapshot();
        log.roll();
        sync(2);
        runStorageThread();
        log.tick(0);
        Runnable check = storageTasks.remove();

        publishSnapshot();
        check.run();

        assertEquals(List.of(), reports);
    }

    @Test
    void retry_detects_a_segment_that_was_deleted_while_the_disk_was_failing() throws IOException {
        sync(1);
        publishSnapshot();
        Files.createFile(folder.resolve("000001-000001-000002.log"));
        sync(2);
        runStorageThread();
        Files.delete(folder.resolve("000001-000001-000001.log"));

        log.tick(0);
        log.tick(TimeUnit.SECONDS.toNanos(1));
        runStorageThread();

        assertEquals(2, log.onDisk());
        assertEquals(List.of(List.of(1L)), confirmed);
    }

    @Test
    void the_loss_of_a_file_is_reported_until_the_next_snapshot_is_on_disk() throws IOException {
        deleteSnapshot();
        log.roll();
        sync(2);
        runStorageThread();
        assertEquals(List.of(log.error()), reports);

        publishSnapshot();

        assertEquals(List.of(reports.get(0), ""), reports);
        assertEquals(List.of(2L), confirmed.get(confirmed.size() - 1));
    }

    @Test
    void write_error_stays_reported_after_a_new_snapshot_until_the_write_succeeds() throws IOException {
        deleteSnapshot();
        log.roll();
        sync(2);
        runStorageThread();
        Files.createFile(folder.resolve("000001-000002-000003.log"));
        sync(3);

        publishSnapshot();
        assertEquals(1, reports.size(), reports::toString);
        assertNotEquals("", log.error());

        log.tick(TimeUnit.SECONDS.toNanos(1));
        log.tick(TimeUnit.SECONDS.toNanos(2));
        runStorageThread();
        assertEquals(List.of(reports.get(0), ""), reports);
    }

    @Test
    void new_log_does_not_reuse_the_number_of_a_log_whose_files_were_deleted() throws IOException {
        sync(1);
        runStorageThread();
        Files.delete(folder.resolve("000001-000001-000001.log"));
        log.close();

        log = new EpochLog(1, logs, this);
        sync(2);
        runStorageThread();

        assertEquals(2, log.number());
    }

    @Test
    void a_snapshot_that_fails_is_reported_only_if_the_log_needs_it_to_confirm_records() throws IOException {
        log.snapshotFailed(new IOException("no space"));
        assertEquals(List.of(), reports);

        log = new EpochLog(1, logs, this);
        sync(1);
        log.snapshotFailed(new IOException("no space"));
        runStorageThread();
        assertEquals(List.of("a snapshot can't be saved: no space"), reports);

        publishSnapshot();
        assertEquals(List.of(reports.get(0), ""), reports);
    }

    private void deleteSnapshot() throws IOException {
        sync(1);
        publishSnapshot();
        Files.delete(folder.resolve("000001-000001.snapshot"));
        log.tick(0);
        runStorageThread();
    }

    private void publishSnapshot() throws IOException {
        runStorageThread();
        SnapshotFile snapshot = new SnapshotFile(disk, 1, log.generation());
        snapshot.write(out -> out.write(1));
        snapshot.publish();
        LogFiles.dropGenerationsBefore(disk, 1, log.generation());
        log.onSnapshotStable(log.generation());
    }

    private void sync(long... records) {
        for (long record : records) {
            log.store(new Frame().putLong(record));
        }
        log.sync();
    }

    private void runStorageThread() {
        while (!storageTasks.isEmpty()) {
            storageTasks.remove().run();
        }
    }

    @Override
    public void onGroupThread(Runnable task) {
        task.run();
    }

    @Override
    public void stored(EpochLog epochLog, long token) {
        List<Long> records = new ArrayList<>();
        try {
            for (String name : disk.names()) {
                if (name.endsWith(".log")) {
                    SegmentReader segment = SegmentReader.read(
                            LogFileName.segmentOf(name).orElseThrow(), Files.readAllBytes(folder.resolve(name)));
                    segment.batches().stream()
                            .flatMap(batch -> batch.records().stream())
                            .forEach(record -> records.add(segment.bytes().getLong(record.offset())));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        confirmed.add(records);
    }

    @Override
    public void diskFails(EpochLog epochLog, String why) {
        reports.add(why);
    }
}
