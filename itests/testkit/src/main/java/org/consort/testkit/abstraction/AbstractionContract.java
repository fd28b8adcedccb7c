package org.consort.testkit.abstraction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;

/**
 * The contract test suite for a model. Extend it, return the factory, and generate payloads. It tests that the state
 * machine is deterministic, that snapshots can be restored, that invalid snapshots are handled safely, and that the
 * model keeps working when its member rejoins. If the model supports handover, extend {@link HandoverContract} instead.
 */
public abstract class AbstractionContract {

    static final int ENTRIES = 120;
    private static final int FIRST_INDEX = 2;

    /** Returns the factory of the model under test. */
    protected abstract ModelFactory factory();

    /** Generates the payload of an entry that a member of this model could have submitted. */
    protected abstract ByteBuffer payload(SeededRandom random);

    /** Returns the model's settings. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /**
     * Registers a listener with the model, as a user would. The listener must be notified of the effects of each entry
     * that {@link #payload} generates.
     *
     * @param api the model's API object
     * @return false if the model has no listeners, which is the default
     */
    protected boolean register(Object api, Consumer<String> heard) {
        return false;
    }

    /**
     * Makes a request, as a user would. By default, it makes none and returns empty.
     *
     * @param api the model's API object, after {@link #register}
     */
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.empty();
    }

    @Test
    protected void api_object_has_the_type_that_the_factory_declares() {
        Object api = new TestedModel(factory(), settings()).api();
        assertNotNull(api);
        assertTrue(
                factory().type().isInstance(api),
                api.getClass() + " is not a " + factory().type());
    }

    @Test
    protected void api_object_is_the_same_before_during_and_after_every_incarnation() {
        TestedModel model = new TestedModel(factory(), settings());
        Object api = model.api();
        for (int i = 0; i < 3; i++) {
            feed(model.begin(), log(1), 0);
            assertSame(api, model.api());
            model.end();
            assertSame(api, model.api());
        }
    }

    @Test
    protected void later_incarnation_starts_from_the_initial_state() {
        TestedModel model = new TestedModel(factory(), settings());
        register(model.api(), effect -> {});
        feed(model.begin(), log(12), 0);
        model.end();
        model.begin().bootstrap();
        TestedModel fresh = new TestedModel(factory(), settings());
        register(fresh.api(), effect -> {});
        fresh.begin().end();
        fresh.begin().bootstrap();
        assertArrayEquals(settled(fresh).state(), settled(model).state());
    }

    @Test
    protected void later_incarnation_restores_a_snapshot_like_the_first_incarnation() throws IOException {
        TestedModel model = model();
        feed(model, log(13), 0);
        model.end();
        model.begin().restore(modelWithEntries(14, 50).state());
        feed(model, log(14), 50);
        assertArrayEquals(modelWithEntries(14, ENTRIES).state(), model.state());
    }

    @Test
    protected void suite_extends_handover_contract_exactly_if_the_model_supports_handover() {
        assertEquals(
                model().machine().supportsHandover(),
                this instanceof HandoverContract,
                "extend HandoverContract if, and only if, the model supports handover");
    }

    @Test
    protected void pending_work_of_an_ended_incarnation_does_not_affect_the_next_incarnation() {
        TestedModel model = model();
        List<ByteBuffer> log = log(15);
        model.machine().viewChanged(TestedModel.VIEW);
        for (int i = 0; i < ENTRIES; i++) {
            model.apply(FIRST_INDEX + i, i % 2, log.get(i).duplicate());
        }
        RecordingContext left = model.end();
        feed(model.begin(), log(16).subList(0, 50), 0);
        left.settle();
        assertArrayEquals(modelWithEntries(16, 50).state(), settled(model).state());
    }

    @Test
    protected void registered_listeners_are_notified_from_the_first_entry_of_each_incarnation() throws IOException {
        List<String> heard = new ArrayList<>();
        TestedModel model = new TestedModel(factory(), settings());
        assumeTrue(register(model.api(), heard::add), "users of this model register nothing");
        feed(model.begin(), log(17).subList(0, 50), 0);
        model.end();
        heard.clear();
        TestedModel sponsor = new TestedModel(factory(), settings());
        register(sponsor.api(), effect -> {});
        feed(sponsor.begin(), log(17).subList(0, 50), 0);
        model.begin().restore(sponsor.state());
        feed(model, log(17), 50);

        assertFalse(heard.isEmpty(), "no callback in the second incarnation");
        assertEquals(fresh(sponsor.state()), heard, "as if it were the first");
    }

    /**
     * Returns the notifications that a first incarnation produces when it restores this state and then applies the
     * entries from 50 on.
     */
    private List<String> fresh(byte[] state) throws IOException {
        List<String> heard = new ArrayList<>();
        TestedModel model = new TestedModel(factory(), settings());
        register(model.api(), heard::add);
        model.begin().restore(state);
        feed(model, log(17), 50);
        return heard;
    }

    @Test
    protected void request_futures_never_stay_pending_outside_an_incarnation_or_after_it_ends() {
        TestedModel model = new TestedModel(factory(), settings());
        register(model.api(), effect -> {});
        Optional<CompletableFuture<?>> before = ask(model.api());
        assumeTrue(before.isPresent(), "users of this model make no requests");
        assertTrue(before.get().isDone(), "before the first incarnation");
        for (int i = 0; i < 3; i++) {
            feed(model.begin(), log(18), 0);
            CompletableFuture<?> within = ask(model.api()).orElseThrow();
            model.end().settle();
            assertTrue(within.isDone(), "requests still open at the end of an incarnation");
            CompletableFuture<?> between = ask(model.api()).orElseThrow();
            assertTrue(between.isDone(), "between incarnations");
        }
    }

    @Test
    protected void same_entries_produce_the_same_state() {
        for (long seed = 1; seed <= 10; seed++) {
            TestedModel one = modelWithEntries(seed, ENTRIES);
            TestedModel two = modelWithEntries(seed, ENTRIES);
            assertArrayEquals(one.state(), two.state(), "states after the entries of seed " + seed);
        }
    }

    @Test
    protected void restoring_any_snapshot_and_applying_the_remaining_log_equals_a_full_replay() throws IOException {
        for (int at = 0; at <= ENTRIES; at += 7) {
            List<ByteBuffer> log = log(3);
            TestedModel sponsor = modelWithEntries(3, at);
            TestedModel joiner = model();
            joiner.restore(sponsor.state());
            feed(joiner, log, at);
            assertArrayEquals(modelWithEntries(3, ENTRIES).state(), joiner.state(), "after a transfer at entry " + at);
        }
    }

    @Test
    protected void snapshot_of_a_restored_machine_equals_the_restored_snapshot() throws IOException {
        byte[] state = modelWithEntries(4, ENTRIES).state();
        TestedModel joiner = model();
        joiner.restore(state);
        assertArrayEquals(state, joiner.state());
    }

    @Test
    protected void restore_replaces_all_previous_state() throws IOException {
        byte[] state = modelWithEntries(5, 40).state();
        TestedModel other = modelWithEntries(6, ENTRIES);
        other.restore(state);
        assertArrayEquals(state, other.state());
    }

    @Test
    protected void snapshot_is_unaffected_by_entries_applied_after_it_was_taken() {
        List<ByteBuffer> log = log(7);
        TestedModel model = modelWithEntries(7, 30);
        byte[] before = model.state();
        Snapshot snapshot = model.machine().snapshot();
        feed(model, log, 30);
        assertArrayEquals(before, TestedModel.write(snapshot));
    }

    @Test
    protected void machine_does_not_keep_borrowed_buffers() {
        // Every slab is overwritten after the call that borrowed it. If the machine kept a slab, either its state is
        // corrupted or the inspection fails.
        TestedModel model = modelWithEntries(8, ENTRIES);
        model.inspect();
        byte[] state = model.state();
        assertArrayEquals(state, model.state());
        model.machine().stop();
        assertEquals(0, model.held(), "slabs held after stop");
    }

    @Test
    protected void truncated_snapshot_is_rejected() {
        byte[] state = modelWithEntries(9, ENTRIES).state();
        for (int length = 0; length < state.length; length += Math.max(1, state.length / 97)) {
            assertTrue(refuses(Arrays.copyOf(state, length)), "accepted " + length + " of " + state.length + " bytes");
        }
    }

    @Test
    protected void corrupt_snapshot_is_rejected_or_tolerated_without_exhausting_memory() {
        byte[] state = modelWithEntries(10, ENTRIES).state();
        SeededRandom random = new SeededRandom(10);
        for (int i = 0; i < 300; i++) {
            byte[] hostile = random.chance(0.5) ? state.clone() : new byte[random.below(200)];
            for (int j = 0; j < 1 + hostile.length / 20 && hostile.length > 0; j++) {
                hostile[random.below(hostile.length)] = (byte) (random.chance(0.3) ? 0x7f : random.any());
            }
            assertDoesNotThrow(() -> refuses(hostile));
        }
    }

    @Test
    protected void state_machine_accepts_views_of_one_to_seven_members_without_throwing() {
        TestedModel model = modelWithEntries(11, 10);
        for (int i = 1; i <= 7; i++) {
            model.machine().viewChanged(TestedModel.view(1 + i, 100 + i, i));
        }
        assertNotNull(model.state());
    }

    /**
     * Returns true if {@code restore} rejects the bytes with an {@code IOException}, the only failure that the contract
     * allows. Any other exception or error propagates.
     */
    private boolean refuses(byte[] bytes) {
        try {
            model().restore(bytes);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private TestedModel model() {
        return new TestedModel(factory(), settings()).begin();
    }

    final TestedModel modelWithEntries(long seed, int entries) {
        return feed(model(), log(seed).subList(0, entries), 0);
    }

    /** Applies the log's entries from position {@code from} on, and runs all tasks and callbacks that they trigger. */
    static TestedModel feed(TestedModel model, List<ByteBuffer> log, int from) {
        model.machine().viewChanged(TestedModel.VIEW);
        for (int i = from; i < log.size(); i++) {
            model.apply(FIRST_INDEX + i, i % 2, log.get(i).duplicate());
            settled(model);
        }
        return settled(model);
    }

    private static TestedModel settled(TestedModel model) {
        model.context().settle();
        return model;
    }

    final List<ByteBuffer> log(long seed) {
        SeededRandom random = new SeededRandom(seed);
        List<ByteBuffer> log = new ArrayList<>();
        for (int i = 0; i < ENTRIES; i++) {
            log.add(payload(random));
        }
        return log;
    }
}
