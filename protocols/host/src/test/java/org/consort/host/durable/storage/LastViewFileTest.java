package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.LastView;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastViewFileTest {

    @TempDir
    Path directory;

    private JvmDisk disk;

    @BeforeEach
    void open() {
        disk = new JvmDisk(directory);
    }

    @AfterEach
    void close() {
        disk.close();
    }

    private static LastView view(long number) {
        CrashReport report = new CrashReport(new MemberId("a", 7), 1, 5, number, Set.of((int) number), false);
        return new LastView(report, List.of("b"), List.of("tcp@127.0.0.1:7800"), Map.of());
    }

    private void write(long... numbers) throws IOException {
        LastViewFile file = new LastViewFile(disk);
        for (long number : numbers) {
            file.write(view(number));
        }
        file.close();
    }

    private Path only() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("view-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void read_returns_the_most_recent_view_written_by_any_incarnation() throws IOException {
        assertEquals(Optional.empty(), LastViewFile.read(disk));
        write(1, 2);
        write(3);
        assertEquals(Optional.of(view(3)), LastViewFile.read(disk));
    }

    @Test
    void any_damaged_byte_leaves_the_last_view_readable() throws IOException {
        write(1, 2);
        byte[] good = Files.readAllBytes(only());
        for (int at = 0; at < good.length; at++) {
            byte[] damaged = good.clone();
            damaged[at] ^= 0x10;
            Files.write(only(), damaged);
            assertEquals(Optional.of(view(2)), LastViewFile.read(disk), "byte " + at);
        }
    }

    /** Simulates a power failure while the second view was being written. No node had relied on that view yet. */
    @Test
    void torn_write_of_a_view_leaves_the_previous_view_readable() throws IOException {
        write(1, 2);
        byte[] good = Files.readAllBytes(only());
        for (int length = good.length / 2; length < good.length; length++) {
            Files.write(only(), Arrays.copyOf(good, length));
            long number = LastViewFile.read(disk).orElseThrow().report().number();
            assertEquals(length < good.length * 3 / 4 ? 1 : 2, number, "length " + length);
        }
    }

    /** If the view were treated as missing, the node could bootstrap a second group. */
    @Test
    void view_with_both_copies_damaged_is_an_error_and_not_treated_as_missing() throws IOException {
        write(1);
        byte[] good = Files.readAllBytes(only());
        byte[] damaged = good.clone();
        damaged[good.length / 2 - 1] ^= 1;
        damaged[good.length - 1] ^= 1;
        Files.write(only(), damaged);
        assertThrows(IOException.class, () -> LastViewFile.read(disk));

        // The marker file is created only after the first view is durable, so a torn first write leaves no marker.
        Files.delete(directory.resolve("has-view"));
        for (int length = 0; length < good.length / 2; length++) {
            Files.write(only(), Arrays.copyOf(good, length));
            assertEquals(Optional.empty(), LastViewFile.read(disk), "never written to its end");
        }
    }

    @Test
    void reading_after_the_file_was_deleted_returns_no_view() throws IOException {
        LastViewFile file = new LastViewFile(disk);
        assertFalse(file.hasWritten());
        file.write(view(1));
        assertTrue(file.hasWritten());
        file.delete();
        assertEquals(Optional.empty(), LastViewFile.read(disk));
    }

    /** Without the marker file, the node could bootstrap a second group. */
    @Test
    void discarded_view_is_an_error_and_not_treated_as_missing_unless_the_node_was_alone() throws IOException {
        LastViewFile file = new LastViewFile(disk);
        file.write(view(1));
        file.discard();
        assertThrows(IOException.class, () -> LastViewFile.read(disk));

        file.write(alone(2));
        file.discard();
        assertEquals(Optional.of(alone(2)), LastViewFile.read(disk));
    }

    /** The name is frozen: a later release has to read it. */
    @Test
    void marker_of_format_1_is_read() throws IOException {
        Files.createFile(directory.resolve("alone-1-AQAAAGEHAAAAAAAAAAEAAAAAAAAABQAAAAAAAAACAAAAAAAAAAEAAAACAAAAAA=="));

        assertEquals(Optional.of(alone(2)), LastViewFile.read(disk));
    }

    private static LastView alone(long number) {
        return new LastView(view(number).report(), List.of(), List.of(), Map.of());
    }

    /** Falling back to the earlier view would wrongly allow the node to bootstrap the group. */
    @Test
    void earlier_view_is_not_used_if_writing_the_next_view_failed_for_lack_of_inodes() throws IOException {
        new LastViewFile(disk).write(alone(1));
        Disk full = (Disk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("create")) {
                        throw new IOException("no space left on device");
                    }
                    return method.invoke(disk, arguments);
                });

        assertThrows(IOException.class, () -> new LastViewFile(full).write(view(2)));

        assertThrows(IOException.class, () -> LastViewFile.read(disk));
    }
}
