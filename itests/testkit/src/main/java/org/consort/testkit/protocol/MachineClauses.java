package org.consort.testkit.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Delivery;
import org.consort.Statistics;
import org.consort.spi.MalformedException;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingProtocol;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.ByVotes;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the guarantees of a single protocol instance, and of a group without faults. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MachineClauses extends ProtocolSuite {

    @Test
    protected void every_member_delivers_all_submissions_in_groups_of_any_size() {
        for (int members = 1; members <= 7; members++) {
            SimResult result = pass(Schedule.quiet(members, members));
            for (int i = 0; i < members; i++) {
                String name = String.valueOf((char) ('a' + i));
                assertEquals(
                        result.history().all(Event.Submitted.class).size(),
                        deliveriesAt(result, name).size(),
                        "deliveries at " + name + " of " + members);
            }
        }
    }

    @Test
    protected void messages_of_every_delivery_level_reach_all_members_without_faults() {
        ProtocolSim sim = started(silent(1, 4));
        run(sim, 20);
        List<SubmissionTag> tags = new ArrayList<>();
        for (Delivery level : Delivery.values()) {
            tags.add(sim.submit("b", level));
        }
        SimResult result = pass(sim);
        for (String name : List.of("a", "b", "c", "d")) {
            List<SubmissionTag> got = deliveriesAt(result, name).stream()
                    .map(Event.Delivered::tag)
                    .toList();
            assertTrue(got.containsAll(tags), name + " got " + got);
        }
    }

    @Test
    protected void single_message_in_an_idle_group_is_delivered_without_waiting_for_more_traffic() {
        for (String sender : List.of("a", "b", "c")) {
            ProtocolSim sim = started(silent(2, 3));
            run(sim, 500);
            sim.submit(sender, Delivery.ATOMIC);
            // Without faults a hop takes at most 2 ms; about 2n hops are allowed, doubled as a margin.
            expectWithin(
                    sim,
                    2 * 3 * 2 * 2,
                    "three deliveries from " + sender,
                    () -> sim.history().all(Event.Delivered.class).size() == 3);
            pass(sim);
        }
    }

    @Test
    protected void same_schedule_produces_the_same_run() {
        skipInRealTime("runs can't be repeated");
        SimResult first = pass(Schedule.quiet(5, 5));
        SimResult second = pass(Schedule.quiet(5, 5));
        assertEquals(first.history().events(), second.history().events());
        assertEquals(first.events(), second.events());
    }

    @Test
    protected void send_window_fills_up_when_no_other_member_responds() {
        LoneMachine lone = new LoneMachine(factory(), 2);
        int accepted = 0;
        while (lone.machine().canSubmit() && accepted < 100_000) {
            lone.submit(20_000, Delivery.ATOMIC);
            accepted++;
        }
        assertTrue(
                accepted > 0 && accepted < 100_000,
                "accepted " + accepted + " blocks although no other member is alive");
        lone.close();
        assertEquals(0, lone.held(), "slabs held after close");
    }

    @Test
    protected void blocks_handed_over_from_the_previous_epoch_are_delivered_before_new_submissions() {
        LoneMachine lone = new LoneMachine(factory(), 1, Collections.nCopies(3, Delivery.ATOMIC));
        lone.submit(10, Delivery.ATOMIC);
        lone.runUntilDelivered(4);
        assertEquals(List.of(1L, 2L, 3L, 4L), lone.deliveredNumbers());
        assertEquals(List.of(2L, 3L, 4L, 5L), lone.deliveredIndexes());
        lone.close();
        assertEquals(0, lone.held(), "slabs held after close");
    }

    @Test
    protected void stop_returns_undelivered_blocks_oldest_first_with_one_reference_each() {
        LoneMachine lone = new LoneMachine(factory(), 2);
        for (int i = 0; i < 3; i++) {
            lone.submit(50, Delivery.ATOMIC);
        }
        List<Block> rest = lone.machine().stop();
        assertEquals(List.of(1L, 2L, 3L), rest.stream().map(LoneMachine::number).toList());
        lone.machine().close();
        assertEquals(3, lone.held(), "the caller holds each once");
        rest.forEach(block -> block.slab().release());
        assertEquals(0, lone.held());
    }

    /** Without the voters in the statistics, the simulator would accept every stall of the group. */
    @Test
    protected void statistics_list_the_voters_if_the_survival_policy_depends_on_them() {
        if (survival() instanceof ByVotes votes) {
            LoneMachine lone = new LoneMachine(factory(), 1);
            String key = votes.type() + ".voters";
            assertTrue(lone.machine().statistics().has(key), "the statistics lack " + key);
            lone.close();
        }
    }

    /**
     * The other members discard blocks that are ordered after the end of the epoch, so the origin must carry such
     * blocks over to the next epoch.
     */
    @Test
    protected void blocks_after_the_end_of_the_epoch_are_returned_by_stop_instead_of_being_delivered() {
        LoneMachine lone =
                new LoneMachine(factory(), 1, List.of(Delivery.ATOMIC, Delivery.BEST_EFFORT, Delivery.ATOMIC), 1);
        lone.runUntilDelivered(1);
        lone.run(100);
        assertEquals(List.of(1L), lone.deliveredNumbers());
        List<Block> rest = lone.machine().stop();
        assertEquals(List.of(2L, 3L), rest.stream().map(LoneMachine::number).toList());
        rest.forEach(block -> block.slab().release());
        lone.close();
        assertEquals(0, lone.held(), "slabs held after close");
    }

    /**
     * The protocol instance of the next epoch relies on this, because it does not deliver a handed-over best-effort
     * block at its origin.
     */
    @Test
    protected void best_effort_block_is_delivered_at_its_sender_even_if_the_protocol_stops_immediately() {
        LoneMachine lone = new LoneMachine(factory(), 2);
        lone.submit(50, Delivery.BEST_EFFORT);
        lone.machine().stop().forEach(block -> block.slab().release());
        assertEquals(List.of(1L), lone.deliveredNumbers());
        lone.close();
    }

    @Test
    protected void best_effort_block_from_the_previous_epoch_is_not_delivered_again_at_its_sender() {
        LoneMachine lone = new LoneMachine(factory(), 1, List.of(Delivery.BEST_EFFORT, Delivery.ATOMIC));
        lone.runUntilDelivered(1);
        lone.run(500);
        assertEquals(List.of(2L), lone.deliveredNumbers());
        lone.close();
        assertEquals(0, lone.held(), "slabs held after close");
    }

    @Test
    protected void nothing_is_delivered_after_stop() {
        LoneMachine lone = new LoneMachine(factory(), 1);
        lone.submit(10, Delivery.ATOMIC);
        lone.runUntilDelivered(1);
        lone.machine().stop().forEach(block -> block.slab().release());
        lone.run(1_000);
        assertEquals(1, lone.deliveredNumbers().size());
        lone.close();
    }

    @Test
    protected void frames_of_random_bytes_are_rejected_without_disrupting_the_group() {
        SeededRandom random = new SeededRandom(11);
        ProtocolSim sim = started(Schedule.quiet(6, 3));
        for (int i = 0; i < 400; i++) {
            run(sim, 1);
            byte[] noise = new byte[random.below(120)];
            for (int j = 0; j < noise.length; j++) {
                noise[j] = (byte) (random.chance(0.5) ? random.any() : random.below(12));
            }
            sim.forge(random.pick(List.of("a", "b", "c")), random.pick(List.of("a", "b", "c")), ByteBuffer.wrap(noise));
        }
        pass(sim);
    }

    @Test
    protected void truncated_frames_are_rejected_without_disrupting_the_group() {
        SeededRandom random = new SeededRandom(12);
        ProtocolSim sim = started(Schedule.quiet(7, 3));
        sim.tap((from, to, frame) -> {
            if (frame.remaining() > 1 && random.chance(0.3)) {
                ByteBuffer shorter = frame.duplicate().limit(frame.position() + random.below(frame.remaining()));
                sim.forge(from.name(), to.name(), shorter);
            }
        });
        run(sim, 400);
        pass(sim);
    }

    @Test
    protected void empty_frame_is_rejected_as_malformed() {
        LoneMachine lone = new LoneMachine(factory(), 2);
        boolean refused = false;
        try {
            lone.machine().onFrame(lone.peer(1), org.consort.spi.Slab.of(ByteBuffer.allocate(4)), 4, 0, 1);
        } catch (MalformedException e) {
            refused = true;
        }
        assertTrue(refused);
        lone.close();
    }

    @Test
    protected void protocol_instance_reports_at_least_one_statistic() {
        LoneMachine lone = new LoneMachine(factory(), 1);
        Statistics statistics = lone.machine().statistics();
        assertFalse(statistics.names().isEmpty());
        lone.close();
    }

    @Test
    protected void unknown_setting_is_rejected_with_a_message_that_names_it() {
        Settings wrong = new Settings("protocol", Map.of("no.such.setting", "1"));
        String message = "";
        try {
            factory().validate(wrong, LoneMachine.view(3));
        } catch (IllegalArgumentException e) {
            message = String.valueOf(e.getMessage());
        }
        assertTrue(message.contains("no.such.setting"), message);
    }

    @Test
    protected void a_vote_collects_the_answer_of_every_member() {
        ProtocolSim sim = started(silent(8, 4));
        run(sim, 20);
        Map<String, Boolean> collects = new TreeMap<>();
        for (String name : List.of("a", "b", "c", "d")) {
            sim.call(
                    name,
                    (Protocol machine) -> collects.put(
                            name,
                            machine instanceof VotingProtocol voting
                                    && voting.vote(9, ByteBuffer.wrap(new byte[] {(byte) name.charAt(0)}))));
        }
        run(sim, 300);
        if (collects.containsValue(true)) {
            Map<Integer, Byte> answers = new HashMap<>();
            for (Tally tally : sim.tallies()) {
                assertEquals(9, tally.voteId());
                tally.answers().forEach((ordinal, answer) -> answers.put(ordinal, answer.get(answer.position())));
            }
            assertEquals(Map.of(0, (byte) 'a', 1, (byte) 'b', 2, (byte) 'c', 3, (byte) 'd'), answers);
        }
        pass(sim);
    }
}
