package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.HostInternals;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests adding a model to a running group whose log is in memory. */
class AddedModelTest extends Scenarios {

    private record Factory(String name, Class<?> type, Supplier<Model> models) implements ModelFactory {
        @Override
        public Model create(Settings settings, Group group) {
            return models.get();
        }
    }

    static final ModelFactory LATE = new Factory("late", Object.class, HistoryModel.NodeModel::new);

    @BeforeEach
    void setSeeds() {
        cluster.seeds("a", "b");
    }

    @Test
    void added_model_receives_no_entries_until_it_is_enabled_at_all_members() {
        cluster.startAll("a");
        install("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.extraModels = List.of(LATE);
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        cluster.submit("a", "vote");
        says(late("a").add("early"), "the group does not have model 'late' yet");
        says(raise("a"), "b does not have model 'late'");
        assertFalse(hasService("a") || hasService("c"));

        install("b");
        View view = cluster.group("a").view();
        says(raise("a"), "module=late, level=0");
        says(late("b").add("one"), "Done");
        for (String name : List.of("a", "b", "c")) {
            assertEquals(List.of("one"), late(name).entries);
            assertEquals(List.of(view), late(name).views);
            assertEquals(Map.of(), late(name).tallies);
            assertTrue(hasService(name));
        }
    }

    @Test
    void a_joiner_waits_until_it_has_the_model() {
        cluster.startAll("a");
        add("a");
        cluster.start("b");
        awaitRefusal("b");
        install("b");
        cluster.awaitTogether("a", "b");
        assertEquals(List.of("one"), late("b").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void join_in_progress_completes_if_the_joiner_has_the_added_model_and_waits_otherwise(boolean hasModel) {
        cluster.startAll("a");
        Group joiner = cluster.start("b");
        cluster.await("a transfer", () -> joiner.stateDetail().contains("the group's state from"));
        cluster.jvm("b").hold("transfer");
        add("a");
        if (hasModel) {
            install("b");
        }
        cluster.jvm("b").release("transfer");
        if (!hasModel) {
            awaitRefusal("b");
            install("b");
        }
        cluster.awaitTogether("a", "b");
        assertEquals(List.of("one"), late("b").entries);
        says(late("a").add("two"), "Done");
    }

    @Test
    void uninstalling_an_unused_model_or_installing_a_faulty_one_does_not_restart_the_member() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "0");
        cluster.startAll("a", "b");
        MemberId self = cluster.group("b").self();
        install("a", "b");
        assertTrue(cluster.uninstall("b", LATE));
        assertTrue(late("b").stopped);
        assertTrue(cluster.install("b", new Factory("late", Object.class, () -> {
            throw new NoClassDefFoundError("planted");
        })));
        says(raise("a"), "b does not have model 'late'");
        add("b");
        assertEquals(self, cluster.group("b").self());
    }

    @Test
    void member_that_uninstalls_a_model_while_it_is_being_enabled_stays_and_catches_up_on_reinstall() {
        cluster.startAll("a", "b");
        MemberId self = cluster.group("b").self();
        install("a", "b");
        var raised = raise("a");
        assertTrue(cluster.uninstall("b", LATE));
        says(raised, "module=late, level=0");
        says(late("a").add("one"), "Done");
        install("b");
        assertEquals(List.of("one"), late("b").entries);
        assertEquals(self, cluster.group("b").self());
    }

    @Test
    void group_keeps_its_state_if_the_added_model_throws_on_its_first_view_at_all_members() {
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        install("a", "b");
        late("a").misreadsIn = "viewChanged";
        late("b").misreadsIn = "viewChanged";
        says(raise("a"), "module=late, level=0");
        assertContinuesUntilInstalled();
    }

    @Test
    void member_keeps_delivering_if_it_uninstalls_a_model_while_the_entry_that_enables_it_is_delayed() {
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "20000");
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        install("a", "b");
        cluster.setLatency(2_500);
        var raised = raise("a");
        cluster.run(20);
        assertTrue(cluster.uninstall("b", LATE));
        cluster.run(10_000);
        cluster.resetLatency();
        says(raised, "Done");
        assertContinuesUntilInstalled();
    }

    private void assertContinuesUntilInstalled() {
        cluster.submit("b", "after");
        assertFalse(hasService("b"));
        assertTrue(cluster.group("b").stateDetail().contains("model 'late' has not started"));
        install("a");
        says(late("a").add("one"), "Done");
        install("b");
        assertEquals(List.of("one"), late("b").entries);
        assertEquals(late("a").views, late("b").views);
        assertEquals(List.of("before", "after"), cluster.history("b").entries);
        assertEquals(List.of(), cluster.group("b").status().conditions());
        assertTrue(hasService("b"));
    }

    @Test
    void model_that_is_not_listed_in_the_abstractions_setting_is_not_added() {
        cluster.settings = cluster.settings.with("abstractions", "history");
        cluster.startAll("a");
        install("a");
        says(raise("a"), "Done");
        assertFalse(hasService("a"));
    }

    @Test
    void unordered_message_that_arrives_before_the_model_starts_is_delivered_after_the_start() {
        cluster.startAll("a", "b");
        install("a", "b");
        var queue = HostInternals.member(cluster.group("a")).submissions();
        says(queue.submit(Entries.MESSAGE, Entries.hash("late"), ByteBuffer.allocate(1), Delivery.BEST_EFFORT), "Done");
        assertEquals(0, late("b").received);
        says(raise("a"), "Done");
        assertEquals(1, late("b").received);
    }

    @Test
    void member_excluded_before_the_model_was_added_rejoins_by_incremental_transfer() {
        cluster.startAll("a", "b", "c");
        cluster.submit("c", "before");
        isolateC();
        add("a", "b");
        cluster.heal();
        awaitRefusal("c");
        install("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("one"), late("c").entries);
        assertEquals(1, cluster.group("c").statistics().number("transfers.incremental.received"));
    }

    @Test
    void incremental_transfer_restarts_if_a_model_is_added_that_the_joiner_lacks() {
        cluster.startAll("a", "b", "c");
        cluster.submit("c", "before");
        isolateC();
        cluster.heal();
        cluster.await("a transfer", () -> cluster.group("c").stateDetail().contains("the entries after"));
        cluster.jvm("c").hold("transfer");
        add("a", "b");
        cluster.jvm("c").release("transfer");
        awaitRefusal("c");
        install("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("one"), late("c").entries);
        assertEquals(List.of("before"), cluster.history("c").entries);
        assertEquals(1, cluster.group("c").statistics().number("transfers.incremental.received"));
    }

    @Test
    void model_added_on_one_side_of_a_partition_is_lost_when_that_side_adopts_the_other_timeline() {
        useLastSurvivorPolicy();
        cluster.startAll("a", "b", "c");
        isolateC();
        cluster.awaitTogether("c");
        add("c");
        cluster.submit("a", "first");
        cluster.submit("a", "second");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        assertFalse(hasService("c"));
        add("a", "b");
        assertEquals(List.of("one"), late("c").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoring_a_backup_requires_an_added_model_only_if_the_backed_up_group_had_it(boolean isAdded) {
        cluster.startAll("a");
        cluster.submit("a", "before");
        install("a");
        if (isAdded) {
            add("a");
        }
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        says(Outcome.of(cluster.group("a").admin().backup(backup)), "Done");
        cluster.kill("a");
        cluster.machine("a").restore(backup.toByteArray());
        cluster.start("a");
        if (isAdded) {
            awaitRefusal("a");
            assertEquals("late", ConsortNode.missingModel(cluster.group("a")).orElseThrow());
            cluster.kill("a");
            cluster.extraModels = List.of(LATE);
            cluster.startAll("a");
            assertEquals(List.of("one"), late("a").entries);
        }
        cluster.awaitTogether("a");
        assertEquals(List.of("before"), cluster.history("a").entries);
    }

    private void isolateC() {
        cluster.cutBoth("a", "c");
        cluster.cutBoth("b", "c");
        cluster.awaitTogether("a", "b");
    }

    private void install(String... names) {
        for (String name : names) {
            assertTrue(cluster.install(name, LATE));
        }
        cluster.run(20);
    }

    private void add(String... names) {
        install(names);
        says(raise(names[0]), "module=late, level=0");
        says(late(names[0]).add("one"), "Done");
    }

    private CompletableFuture<?> raise(String name) {
        return Outcome.of(cluster.group(name).admin().raiseVersionLevels());
    }

    private void says(CompletableFuture<?> outcome, String part) {
        cluster.await(part, outcome::isDone);
        assertTrue(outcome.join().toString().contains(part), outcome.join().toString());
        cluster.run(20);
    }

    private void awaitRefusal(String name) {
        cluster.await(
                "a refusal",
                () -> cluster.group(name).stateDetail().contains(VersionLevels.missingModelReason("late")));
    }

    private boolean hasService(String name) {
        return ConsortNode.models(cluster.group(name)).containsKey(LATE.type());
    }

    private HistoryModel late(String name) {
        return ((HistoryModel.NodeModel) cluster.group(name).get(LATE.type())).now();
    }
}
