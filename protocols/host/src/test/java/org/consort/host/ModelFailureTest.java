package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.Entries;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.storage.LogFiles;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A model that throws ends its member, even with the exception for which a frame is only dropped. */
class ModelFailureTest {

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    @ParameterizedTest
    @ValueSource(strings = {"viewChanged", "tallied", "alarm"})
    void a_model_that_fails_to_decode_ends_its_member_with_that_reason(String method) {
        cluster.startAll("a", "b", "c");
        cluster.history("b").misreadsIn = method;

        switch (method) {
            case "viewChanged" -> cluster.kill("c");
            case "tallied" -> cluster.history("a").add("vote");
            default -> cluster.history("b").context.callAfter(0, 1);
        }

        Group b = cluster.group("b");
        cluster.network.await("b ends", () -> b.state() == Group.State.LEFT);
        assertTrue(b.stateDetail().contains("threw " + MalformedException.class.getName()), b.stateDetail());
    }

    @Test
    void all_members_skip_a_malformed_tally() {
        cluster.startAll("a", "b", "c");
        var skipped = ((HostedGroup) cluster.group("c"))
                .local()
                .orElseThrow()
                .submissions()
                .submit(Entries.TALLY, Entries.MESSAGE_TARGET, ByteBuffer.allocate(3), Delivery.ATOMIC);
        cluster.network.await("the tally", skipped::isDone);

        cluster.history("a").add("next");

        for (String name : List.of("a", "b", "c")) {
            cluster.network.await(
                    name + " applies the next entry",
                    () -> cluster.history(name).entries.size() == 1);
            assertEquals(Group.State.ACTIVE, cluster.group(name).state());
        }
    }

    @Test
    void a_group_in_memory_can_be_restored_after_a_model_has_thrown_everywhere() throws IOException {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.history("a").add("boom");

        restoreFrom("b", "backup");

        // The model had added the entry before it threw.
        assertEquals(List.of("before", "boom"), cluster.history("c").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_model_whose_state_is_broken_does_not_cost_the_others_theirs(boolean failsAtOnce) throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        HistoryModel broken = late("b");
        broken.lacksClass = failsAtOnce;
        broken.isUnreadable = true;
        broken.add("boom");

        restoreFrom("b", "partial.backup");

        assertEquals(List.of("before"), cluster.history("c").entries);
    }

    @Test
    void a_model_that_hangs_does_not_cost_the_others_their_state() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group a = cluster.group("a");
        HistoryModel hanging = late("a");
        String thread = "a/consort-orders-rescue-" + AddedModelTest.LATE.name();
        cluster.network.hold(thread);

        hanging.add("boom");
        cluster.network.run(11_000);

        String partial = read(partialFileOf(a));
        assertTrue(partial.contains("before"));
        assertFalse(partial.contains("boom"));

        cluster.network.release(thread);
        cluster.nodes.get("a").close();

        assertTrue(rescuedAt("a").contains("before") && rescuedAt("a").contains("boom"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_model_that_the_disk_cuts_short_is_left_out_of_a_partial_file(boolean otherHangs) throws IOException {
        cluster.network.heapBytes = 32 << 20;
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        if (otherHangs) {
            cluster.network.hold("a/consort-orders-rescue-" + AddedModelTest.LATE.name());
        }
        cutShortAt("a");

        Group a = cluster.group("a");
        late("a").add("boom");
        cluster.network.run(11_000);

        String partial = read(partialFileOf(a));
        assertTrue(partial.length() < 1 << 20);
        assertEquals(!otherHangs, partial.contains("boom"));
    }

    private HistoryModel late(String node) {
        return ((HistoryModel.NodeModel) cluster.group(node).get(Object.class)).now();
    }

    /** Nothing can be written to the data directory until the result is closed. */
    private Closeable breakDisk(String node) throws IOException {
        Path data = Files.createDirectories(
                cluster.network.environment(node).dataDirectory().path());
        Path away = Files.move(data, data.resolveSibling("away"));
        Files.createFile(data);
        return () -> {
            Files.delete(data);
            Files.move(away, data);
        };
    }

    /** The disk fails while the first model writes its state. The model ignores that, and the disk works again. */
    private void cutShortAt(String node) {
        cluster.history(node).prefix = out -> {
            Closeable fault = breakDisk(node);
            assertThrows(IOException.class, () -> out.write(new byte[16 << 20]));
            fault.close();
        };
    }

    @Test
    void a_failed_member_saves_a_model_that_is_being_updated() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        Group a = cluster.group("a");
        CompletableFuture<?> row = late("a").add("late row");
        cluster.network.await("the row", row::isDone);
        assertTrue(cluster.uninstall("a", AddedModelTest.LATE));
        // The update's copy of the state ends with the member, and a new thread may start later than that.
        String thread = "a/consort-orders-rescue-" + AddedModelTest.LATE.name();
        cluster.network.hold(thread);

        cluster.history("a").add("boom");
        cluster.network.run(100);
        cluster.network.release(thread);
        cluster.network.await("the file", () -> !a.status().rescueFiles().isEmpty());

        assertTrue(read(partialFileOf(a)).contains("late row"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_refresh_hands_over_what_a_failed_member_could_not_save(boolean modelHangs) throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group failed = cluster.group("a");
        Closeable fault = breakDisk("a");
        if (modelHangs) {
            cluster.network.hold("a/consort-orders-rescue-" + AddedModelTest.LATE.name());
        }
        late("a").add("boom");
        cluster.network.run(11_000);
        assertTrue(failed.status().hasLastCopy());

        cluster.nodes.get("a").suspend();
        fault.close();
        cluster.network.leftBehind =
                ((HostedGroup) failed).context().environment().suspendedGroups();
        Group next = cluster.start("a");

        cluster.network.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(read(next.status().rescueFiles().get(0)).contains("before"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 11_000})
    void a_refresh_waits_for_a_slow_model_and_hands_over_the_whole_state(int afterMillis) throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        HostedGroup failed = (HostedGroup) cluster.group("a");
        Closeable fault = breakDisk("a");
        String thread = "a/consort-orders-rescue-" + AddedModelTest.LATE.name();
        cluster.network.hold(thread);
        late("a").add("boom");
        cluster.network.run(afterMillis);
        cluster.network.after(2_000 * TestNetwork.MILLI, () -> cluster.network.release(thread));
        long begin = cluster.network.nowNanos();

        cluster.nodes.get("a").suspend();

        assertTrue(cluster.network.nowNanos() - begin < 3_000 * TestNetwork.MILLI);
        fault.close();
        cluster.network.leftBehind = failed.context().environment().suspendedGroups();
        Group next = cluster.start("a");
        cluster.network.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("a").contains("before") && rescuedAt("a").contains("boom"));
    }

    @Test
    void a_refresh_waits_for_a_slow_model_of_a_member_that_is_rejoining() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        split();
        CompletableFuture<?> row = late("b").add("late row");
        cluster.network.await("the row", row::isDone);
        HostedGroup ejected = (HostedGroup) cluster.group("b");
        Closeable fault = breakDisk("b");
        String thread = "b/consort-orders-rescue-" + AddedModelTest.LATE.name();
        cluster.network.hold(thread);
        cluster.history("a").add("eject b");
        cluster.network.run(11_000);
        cluster.network.after(2_000 * TestNetwork.MILLI, () -> cluster.network.release(thread));

        cluster.nodes.get("b").suspend();

        fault.close();
        cluster.network.leftBehind = ejected.context().environment().suspendedGroups();
        Group next = cluster.start("b");
        cluster.network.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("b").contains("there") && rescuedAt("b").contains("late row"));
    }

    @Test
    void a_blocked_listener_does_not_delay_the_handover_of_a_failed_member() throws IOException {
        cluster.startAll("a");
        cluster.submit("a", "before");
        HostedGroup failed = (HostedGroup) cluster.group("a");
        Closeable fault = breakDisk("a");
        cluster.network.hold("a/consort-orders-callbacks");
        cluster.history("a").add("boom");
        cluster.network.run(1_000);
        long begin = cluster.network.nowNanos();

        cluster.nodes.get("a").suspend();

        assertTrue(cluster.network.nowNanos() - begin < 1_000 * TestNetwork.MILLI);
        fault.close();
        cluster.network.leftBehind = failed.context().environment().suspendedGroups();
        Group next = cluster.start("a");
        cluster.network.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("a").contains("before"));
    }

    @Test
    void a_closing_node_ends_the_rescue_that_a_failed_member_could_not_finish() throws IOException {
        cluster.startAll("a");
        Group failed = cluster.group("a");
        breakDisk("a");
        cluster.history("a").add("boom");
        cluster.network.run(1_000);
        assertTrue(failed.status().hasLastCopy());

        cluster.nodes.get("a").close();

        assertFalse(failed.status().hasLastCopy());
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static Path partialFileOf(Group group) throws IOException {
        List<Path> files = group.status().rescueFiles();
        assertEquals(1, files.size());
        assertTrue(files.get(0).toString().endsWith(".partial.backup"), files::toString);
        Disk disk = new ReadOnlyDisk(files.get(0).getParent(), bytes -> {});
        assertTrue(BackupFile.read(disk, files.get(0).getFileName().toString())
                .label()
                .orElseThrow()
                .isPartial());
        return files.get(0);
    }

    @Test
    void a_failed_member_holds_on_to_its_state_until_the_disk_works() throws IOException {
        cluster.startAll("a");
        HostedGroup a = (HostedGroup) cluster.group("a");
        Closeable fault = breakDisk("a");

        cluster.history("a").add("boom");
        cluster.network.await(
                "the failure", () -> a.state() == Group.State.LEFT && a.status().hasLastCopy());
        fault.close();

        cluster.network.await("the rescue file", () -> a.status().rescueFiles().size() == 1);
    }

    @Test
    void a_closing_node_waits_for_a_slow_backup_even_if_it_has_joined_again() {
        cluster.startAll("a");
        cluster.network.hold("a/consort-orders-transfer");
        cluster.history("a").add("boom");
        cluster.network.await("the failure", () -> cluster.group("a").state() == Group.State.LEFT);
        cluster.network.after(60_000 * TestNetwork.MILLI, () -> cluster.network.release("a/consort-orders-transfer"));

        cluster.nodes.get("a").join(cluster.settings);
        cluster.nodes.get("a").close();

        assertEquals(1, backupsOf("a").size());
    }

    /** Under last-survivor, c is cut off from a and b, and continues alone. */
    private void split() {
        cluster.settings = cluster.settings.with("policy", "last-survivor");
        cluster.startAll("a", "b", "c");
        cluster.network.cutBoth("at-c", "at-a");
        cluster.network.cutBoth("at-c", "at-b");
        cluster.awaitTogether("a", "b");
        cluster.awaitTogether("c");
        cluster.submit("a", "there");
        cluster.submit("c", "only here");
    }

    private String rescuedAt(String node) throws IOException {
        assertEquals(1, backupsOf(node).size());
        return read(backupsOf(node).get(0));
    }

    @Test
    void a_closing_node_waits_for_the_file_of_a_member_that_has_yielded() throws IOException {
        split();
        cluster.network.hold("c/consort-orders-transfer");
        cluster.network.heal();
        cluster.network.await("c rejoins", () -> cluster.group("c").state() == Group.State.JOINING);
        cluster.network.after(60_000 * TestNetwork.MILLI, () -> cluster.network.release("c/consort-orders-transfer"));

        cluster.nodes.get("c").close();

        assertTrue(rescuedAt("c").contains("only here"));
    }

    @Test
    void a_refresh_does_not_take_the_state_from_a_file_that_is_about_to_be_written() throws IOException {
        split();
        cluster.network.hold("c/consort-orders-transfer");
        cluster.network.heal();
        cluster.network.await("c rejoins", () -> cluster.group("c").state() == Group.State.JOINING);
        cluster.network.after(60_000 * TestNetwork.MILLI, () -> cluster.network.release("c/consort-orders-transfer"));

        cluster.nodes.get("c").suspend();

        assertTrue(rescuedAt("c").contains("only here"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "writeTo", "disk"})
    void a_member_that_yields_saves_the_models_that_can_write_their_state(String failing) throws IOException {
        cluster.network.heapBytes = 32 << 20;
        cluster.extraModels = List.of(AddedModelTest.LATE);
        split();
        CompletableFuture<?> row = late("c").add("late row");
        cluster.network.await("the row", row::isDone);
        switch (failing) {
            case "snapshot" -> cluster.history("c").lacksClass = true;
            case "writeTo" -> cluster.history("c").isUnreadable = true;
            default -> cutShortAt("c");
        }

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");

        assertTrue(read(partialFileOf(cluster.group("c"))).contains("late row"));
    }

    @Test
    void an_excluded_member_that_can_not_retain_one_model_saves_the_others() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a", "b", "c");
        cluster.submit("c", "before");
        late("c").lacksClass = true;

        cluster.network.cutBoth("at-c", "at-a");
        cluster.network.cutBoth("at-c", "at-b");
        cluster.awaitTogether("a", "b");
        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");

        assertTrue(read(partialFileOf(cluster.group("c"))).contains("before"));
    }

    @Test
    void a_member_that_a_model_ejects_during_a_partition_saves_its_state() throws IOException {
        split();

        cluster.history("a").add("eject b");
        cluster.network.run(1_000);

        assertTrue(rescuedAt("b").contains("there"));
    }

    @Test
    void a_second_failure_keeps_the_file_of_the_first() {
        cluster.startAll("a", "b", "c");
        failAlone("b");
        cluster.network.keepsFiles = true;
        cluster.start("b");
        cluster.awaitTogether("a", "b", "c");

        failAlone("b");

        assertEquals(2, backupsOf("b").size());
    }

    @Test
    void a_failing_disk_leaves_no_backup_that_lacks_an_intact_model() {
        cluster.startAll("a");
        cluster.history("a").prefix = out -> {
            // The interrupt fails the write to the spool's file. Afterwards, the disk works again.
            Thread.currentThread().interrupt();
            try {
                out.write(new byte[9 << 20]);
            } finally {
                Thread.interrupted();
            }
        };

        failAlone("a");

        assertEquals(1, backupsOf("a").size());
        assertTrue(backupsOf("a").get(0).toFile().length() > 9 << 20);
    }

    private void failAlone(String node) {
        cluster.history(node).add("boom at " + node);
        cluster.network.await("the failure", () -> cluster.group(node).state() == Group.State.LEFT);
        cluster.nodes.get(node).close();
    }

    private void restoreFrom(String node, String extension) throws IOException {
        cluster.network.await(
                "all members end",
                () -> cluster.nodes.values().stream()
                        .allMatch(each -> each.groups().isEmpty()));
        cluster.network.await("the backup", () -> !filesOf(node, extension).isEmpty());
        Path backup = filesOf(node, extension).get(0);
        List.of("a", "b", "c").forEach(cluster::kill);
        Path log = Path.of(cluster.network.environment("a").disk("orders").where());
        Files.copy(backup, Files.createDirectories(log).resolve(LogFiles.BACKUP));
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c");
    }

    private List<Path> backupsOf(String node) {
        return filesOf(node, "backup");
    }

    private List<Path> filesOf(String node, String extension) {
        Path data = cluster.network.environment(node).dataDirectory().path();
        return Stream.ofNullable(data.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches("rescue-orders-\\p{XDigit}+-\\d+\\." + extension))
                .map(data::resolve)
                .toList();
    }
}
