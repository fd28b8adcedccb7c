package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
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
import org.consort.Health;
import org.consort.host.HostInternals;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.Entries;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a member stops when one of its models throws. This also applies to {@code MalformedException}, which
 * elsewhere only causes a frame to be dropped.
 */
class ModelFailureTest extends Scenarios {

    /** The name of the executor that writes the state of the model "late" to a rescue file. */
    private static final String RESCUE_OF_LATE = "rescue-" + AddedModelTest.LATE.name();

    @ParameterizedTest
    @ValueSource(strings = {"viewChanged", "tallied", "alarm"})
    void decoding_error_in_a_model_stops_its_member_and_is_reported_as_the_reason(String method) {
        cluster.startAll("a", "b", "c");
        cluster.history("b").misreadsIn = method;

        switch (method) {
            case "viewChanged" -> cluster.kill("c");
            case "tallied" -> cluster.history("a").add("vote");
            default -> cluster.history("b").context.callAfter(0, 1);
        }

        Group b = cluster.group("b");
        cluster.await("b ends", () -> b.state() == Group.State.LEFT);
        assertTrue(b.stateDetail().contains("threw " + MalformedException.class.getName()), b.stateDetail());
    }

    @Test
    void all_members_skip_a_malformed_vote_tally_entry_and_apply_the_next_entry() {
        cluster.startAll("a", "b", "c");
        var skipped = HostInternals.member(cluster.group("c"))
                .submissions()
                .submit(Entries.TALLY, Entries.MESSAGE_TARGET, ByteBuffer.allocate(3), Delivery.ATOMIC);
        cluster.await("the tally", skipped::isDone);

        cluster.history("a").add("next");

        for (String name : List.of("a", "b", "c")) {
            cluster.await(
                    name + " applies the next entry",
                    () -> cluster.history(name).entries.size() == 1);
            assertEquals(Group.State.ACTIVE, cluster.group(name).state());
        }
    }

    @Test
    void in_memory_group_can_be_restored_from_a_rescue_file_after_a_model_threw_at_all_members() throws IOException {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.history("a").add("boom");

        restoreFrom("b", "backup");

        // The model had added the entry before it threw.
        assertEquals(List.of("before", "boom"), cluster.history("c").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void model_with_a_broken_state_does_not_prevent_the_rescue_of_the_other_models(boolean failsAtOnce)
            throws IOException {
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
    void hanging_model_does_not_prevent_the_rescue_of_the_other_models() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group a = cluster.group("a");
        HistoryModel hanging = late("a");
        cluster.jvm("a").hold(RESCUE_OF_LATE);

        hanging.add("boom");
        cluster.run(11_000);

        String partial = read(partialFileOf(a));
        assertTrue(partial.contains("before"));
        assertFalse(partial.contains("boom"));

        cluster.jvm("a").release(RESCUE_OF_LATE);
        cluster.node("a").close();

        assertTrue(rescuedAt("a").contains("before") && rescuedAt("a").contains("boom"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void model_state_truncated_by_a_disk_failure_is_omitted_from_the_partial_rescue_file(boolean otherHangs)
            throws IOException {
        cluster.heapBytes = 32 << 20;
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        if (otherHangs) {
            cluster.jvm("a").hold(RESCUE_OF_LATE);
        }
        cutShortAt("a");

        Group a = cluster.group("a");
        late("a").add("boom");
        cluster.run(11_000);

        String partial = read(partialFileOf(a));
        assertTrue(partial.length() < 1 << 20);
        assertEquals(!otherHangs, partial.contains("boom"));
    }

    private HistoryModel late(String node) {
        return ((HistoryModel.NodeModel) cluster.group(node).get(Object.class)).now();
    }

    /** Makes the node's data directory unwritable until the returned object is closed. */
    private Closeable breakDisk(String node) throws IOException {
        Path data = Files.createDirectories(cluster.machine(node).dataDirectory());
        Path away = Files.move(data, data.resolveSibling("away"));
        Files.createFile(data);
        return () -> {
            Files.delete(data);
            Files.move(away, data);
        };
    }

    /**
     * Makes the disk fail while the first model writes its state. The model ignores the exception, and the disk then
     * works again.
     */
    private void cutShortAt(String node) {
        cluster.history(node).prefix = out -> {
            Closeable fault = breakDisk(node);
            assertThrows(IOException.class, () -> out.write(new byte[16 << 20]));
            fault.close();
        };
    }

    @Test
    void failed_member_writes_a_rescue_file_for_a_model_whose_bundle_is_being_replaced() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        Group a = cluster.group("a");
        CompletableFuture<?> row = late("a").add("late row");
        cluster.await("the row", row::isDone);
        assertTrue(cluster.uninstall("a", AddedModelTest.LATE));
        // Delay the rescue thread. The update's copy of the state is discarded when the member stops, and a new thread
        // may start after that.
        cluster.jvm("a").hold(RESCUE_OF_LATE);

        cluster.history("a").add("boom");
        cluster.run(100);
        cluster.jvm("a").release(RESCUE_OF_LATE);
        cluster.await("the file", () -> !a.status().rescueFiles().isEmpty());

        assertTrue(read(partialFileOf(a)).contains("late row"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rescue_file_that_a_failed_member_could_not_write_is_written_after_a_host_bundle_refresh(boolean modelHangs)
            throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group failed = cluster.group("a");
        Closeable fault = breakDisk("a");
        if (modelHangs) {
            cluster.jvm("a").hold(RESCUE_OF_LATE);
        }
        late("a").add("boom");
        cluster.run(11_000);
        assertTrue(failed.status().hasLastCopy());

        cluster.node("a").suspend();
        fault.close();
        Group next = cluster.reopen("a");

        cluster.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(read(next.status().rescueFiles().get(0)).contains("before"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 11_000})
    void host_bundle_refresh_waits_for_a_slow_model_so_the_later_rescue_file_has_the_whole_state(int afterMillis)
            throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a");
        cluster.submit("a", "before");
        Closeable fault = breakDisk("a");
        cluster.jvm("a").hold(RESCUE_OF_LATE);
        late("a").add("boom");
        cluster.run(afterMillis);
        cluster.after(2_000 * MILLI, () -> cluster.jvm("a").release(RESCUE_OF_LATE));
        long begin = cluster.nowNanos();

        cluster.node("a").suspend();

        assertTrue(cluster.nowNanos() - begin < 3_000 * MILLI);
        fault.close();
        Group next = cluster.reopen("a");
        cluster.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("a").contains("before") && rescuedAt("a").contains("boom"));
    }

    @Test
    void host_bundle_refresh_waits_for_a_slow_model_so_an_ejected_members_rescue_file_is_complete() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        split();
        CompletableFuture<?> row = late("b").add("late row");
        cluster.await("the row", row::isDone);
        Closeable fault = breakDisk("b");
        cluster.jvm("b").hold(RESCUE_OF_LATE);
        cluster.history("a").add("eject b");
        cluster.run(11_000);
        cluster.after(2_000 * MILLI, () -> cluster.jvm("b").release(RESCUE_OF_LATE));

        cluster.node("b").suspend();

        fault.close();
        Group next = cluster.reopen("b");
        cluster.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("b").contains("there") && rescuedAt("b").contains("late row"));
    }

    @Test
    void blocked_listener_does_not_delay_suspending_a_failed_member_for_a_host_bundle_refresh() throws IOException {
        cluster.startAll("a");
        cluster.submit("a", "before");
        Closeable fault = breakDisk("a");
        cluster.jvm("a").hold("callbacks");
        cluster.history("a").add("boom");
        cluster.run(1_000);
        long begin = cluster.nowNanos();

        cluster.node("a").suspend();

        assertTrue(cluster.nowNanos() - begin < 1_000 * MILLI);
        fault.close();
        Group next = cluster.reopen("a");
        cluster.await("the file", () -> !next.status().rescueFiles().isEmpty());
        assertTrue(rescuedAt("a").contains("before"));
    }

    @Test
    void closing_the_node_drops_the_state_that_a_failed_member_could_not_write_to_a_rescue_file() throws IOException {
        cluster.startAll("a");
        Group failed = cluster.group("a");
        breakDisk("a");
        cluster.history("a").add("boom");
        cluster.run(1_000);
        assertTrue(failed.status().hasLastCopy());

        cluster.node("a").close();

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
    void failed_member_retains_its_state_until_the_disk_works_again() throws IOException {
        cluster.startAll("a");
        Group a = cluster.group("a");
        Closeable fault = breakDisk("a");

        cluster.history("a").add("boom");
        cluster.await(
                "the failure", () -> a.state() == Group.State.LEFT && a.status().hasLastCopy());
        assertTrue(Health.of(List.of(a)).isLive());
        fault.close();

        cluster.await("the rescue file", () -> a.status().rescueFiles().size() == 1);
        cluster.await("the request for a restart", () -> !Health.of(List.of(a)).isLive());
    }

    @Test
    void closing_node_waits_for_a_failed_members_slow_rescue_file_even_after_joining_again() {
        cluster.startAll("a");
        cluster.jvm("a").hold("transfer");
        cluster.history("a").add("boom");
        cluster.await("the failure", () -> cluster.group("a").state() == Group.State.LEFT);
        cluster.after(60_000 * MILLI, () -> cluster.jvm("a").release("transfer"));

        cluster.node("a").join(cluster.settings);
        cluster.node("a").close();

        assertEquals(1, backupsOf("a").size());
    }

    /** Partitions c from a and b under the last-survivor policy, so that c continues alone. */
    private void split() {
        useLastSurvivorPolicy();
        cluster.startAll("a", "b", "c");
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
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
    void closing_node_waits_for_the_rescue_file_of_a_member_that_has_abandoned_its_timeline() throws IOException {
        split();
        cluster.jvm("c").hold("transfer");
        cluster.heal();
        cluster.await("c rejoins", () -> cluster.group("c").state() == Group.State.JOINING);
        cluster.after(60_000 * MILLI, () -> cluster.jvm("c").release("transfer"));

        cluster.node("c").close();

        assertTrue(rescuedAt("c").contains("only here"));
    }

    @Test
    void bundle_refresh_lets_a_pending_rescue_file_be_written_with_the_full_state() throws IOException {
        split();
        cluster.jvm("c").hold("transfer");
        cluster.heal();
        cluster.await("c rejoins", () -> cluster.group("c").state() == Group.State.JOINING);
        cluster.after(60_000 * MILLI, () -> cluster.jvm("c").release("transfer"));

        cluster.node("c").suspend();

        assertTrue(rescuedAt("c").contains("only here"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "writeTo", "disk"})
    void member_that_abandons_its_timeline_writes_its_intact_models_to_a_partial_rescue_file(String failing)
            throws IOException {
        cluster.heapBytes = 32 << 20;
        cluster.extraModels = List.of(AddedModelTest.LATE);
        split();
        CompletableFuture<?> row = late("c").add("late row");
        cluster.await("the row", row::isDone);
        switch (failing) {
            case "snapshot" -> cluster.history("c").lacksClass = true;
            case "writeTo" -> cluster.history("c").isUnreadable = true;
            default -> cutShortAt("c");
        }

        cluster.heal();
        cluster.awaitTogether("a", "b", "c");

        assertTrue(read(partialFileOf(cluster.group("c"))).contains("late row"));
    }

    @Test
    void excluded_member_that_cannot_retain_one_model_saves_the_other_models_to_a_rescue_file() throws IOException {
        cluster.extraModels = List.of(AddedModelTest.LATE);
        cluster.startAll("a", "b", "c");
        cluster.submit("c", "before");
        late("c").lacksClass = true;

        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        cluster.awaitTogether("a", "b");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");

        assertTrue(read(partialFileOf(cluster.group("c"))).contains("before"));
    }

    @Test
    void member_ejected_by_a_model_during_a_partition_writes_its_state_to_a_rescue_file() throws IOException {
        split();

        cluster.history("a").add("eject b");
        cluster.run(1_000);

        assertTrue(rescuedAt("b").contains("there"));
    }

    @Test
    void second_failure_does_not_overwrite_the_first_rescue_file() {
        cluster.startAll("a", "b", "c");
        failAlone("b");
        cluster.kill("b");
        cluster.keepsFiles = true;
        cluster.start("b");
        cluster.awaitTogether("a", "b", "c");

        failAlone("b");

        assertEquals(2, backupsOf("b").size());
    }

    @Test
    void transient_disk_failure_does_not_produce_a_rescue_file_that_omits_an_intact_model() {
        cluster.startAll("a");
        cluster.history("a").prefix = out -> {
            // The interrupt makes the write to the spool file fail. Afterwards, the disk works again.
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
        cluster.await("the failure", () -> cluster.group(node).state() == Group.State.LEFT);
        cluster.node(node).close();
    }

    private void restoreFrom(String node, String extension) throws IOException {
        // Wait for "not active" instead of "left". In the quorum protocol, a member is blocked if the other members
        // stop before they have acknowledged the entry.
        cluster.await(
                "no active member",
                () -> cluster.groups.values().stream().noneMatch(group -> group.state() == Group.State.ACTIVE));
        cluster.await(node + " ends", () -> cluster.node(node).groups().isEmpty());
        cluster.await("the backup", () -> !filesOf(node, extension).isEmpty());
        Path backup = filesOf(node, extension).get(0);
        List.of("a", "b", "c").forEach(cluster::kill);
        cluster.restore("a", backup);
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
    }

    private List<Path> backupsOf(String node) {
        return filesOf(node, "backup");
    }

    private List<Path> filesOf(String node, String extension) {
        Path data = cluster.machine(node).dataDirectory();
        return Stream.ofNullable(data.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches("rescue-orders-\\p{XDigit}+-\\d+\\." + extension))
                .map(data::resolve)
                .toList();
    }
}
