package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.Decision;
import org.consort.control.Target;
import org.consort.spi.ByteWriter;
import org.junit.jupiter.api.Test;

/** Tests the state that is given to members that join late and to handlers that are registered late. */
class JoinerTest {

    private final TestLog log = TestLog.of("a", "b").withHandlers();

    @Test
    void a_joiner_in_the_middle_of_a_change_commits_it_without_being_a_target() {
        submit(Change.of(Recorder.LEDGER, "before"));
        log.settle();
        CompletableFuture<Outcome<Decision>> open = submit(Change.of(Recorder.LEDGER, "under way"));
        log.orderAll();
        log.members.values().forEach(TestMember::step);

        TestMember joiner = log.join("c", log.get("b"));
        Recorder.registerAll(joiner);
        log.settle();

        assertEquals(2, open.join().orThrow().results().size());
        assertEquals(List.of("before", "under way"), joiner.handler(Recorder.LEDGER).committed);
        assertEquals(log.get("a").control().history(), joiner.control().history());
    }

    @Test
    void handler_registered_late_receives_the_snapshot_and_all_later_commits() {
        both("one", "two");
        TestMember joiner = log.join("c", log.get("a"));
        log.settle();
        submit(Change.of(Recorder.LEDGER, "three").at(Target.members("a", "b")));
        submit(Change.of(Recorder.LINES, "three"));
        log.settle();

        Recorder.registerAll(joiner);
        log.settle();
        submit(Change.of(Recorder.LEDGER, "four"));
        log.settle();

        assertEquals(List.of("one", "two", "three", "four"), joiner.handler(Recorder.LEDGER).committed);
        assertEquals(List.of("one", "two", "three"), joiner.handler(Recorder.LINES).committed);
    }

    @Test
    void sponsor_without_a_handler_still_transfers_the_state_to_a_joiner() {
        both("one");
        TestMember c = log.join("c", log.get("a"));
        log.settle();
        both("two");
        TestMember d = log.join("d", c);
        Recorder.registerAll(d);
        log.settle();

        assertEquals(List.of("one"), d.handler(Recorder.LEDGER).committed.subList(0, 1));
        assertEquals(List.of("one", "two"), d.handler(Recorder.LINES).committed);
    }

    @Test
    void replacement_handler_continues_with_the_state_of_the_closed_handler() {
        TestMember joiner = log.join("c", log.get("a"));
        var registration = Recorder.register(joiner, Recorder.LEDGER);
        log.settle();
        submit(Change.of(Recorder.LEDGER, "one"));
        log.settle();
        registration.close();
        submit(Change.of(Recorder.LEDGER, "two").at(Target.members("a", "b")));
        log.settle();
        Recorder.register(joiner, Recorder.LEDGER);
        log.settle();

        assertEquals(List.of("one", "two"), joiner.handler(Recorder.LEDGER).committed);
    }

    @Test
    void snapshot_is_not_affected_by_entries_applied_after_it_was_taken() throws IOException {
        both("one");
        var snapshot = log.get("a").machine.snapshot();
        byte[] core = log.get("a").machine.save(List.of()).core().array().clone();
        both("two");
        var out = new java.io.ByteArrayOutputStream();
        snapshot.writeTo(out);

        SavedState saved = SavedState.readFrom(new ByteArrayInputStream(out.toByteArray()));
        assertArrayEquals(
                Arrays.copyOf(core, saved.core().remaining()),
                Arrays.copyOf(saved.core().array(), saved.core().remaining()));
        assertEquals(
                "one",
                Recorder.text(ByteBuffer.wrap(
                        saved.types().get(1).state().orElseThrow().join())));
    }

    @Test
    void a_joiner_gets_the_logged_changes_if_the_sponsors_handler_cannot_return_its_state() {
        both("one");
        TestMember sponsor = log.get("a");
        sponsor.handler(Recorder.LEDGER).snapshotFails = true;

        TestMember joiner = log.join("c", sponsor);
        Recorder.registerAll(joiner);
        log.settle();
        assertEquals(List.of("one"), joiner.handler(Recorder.LEDGER).committed);
    }

    @Test
    void corrupt_snapshots_either_parse_or_fail_with_an_io_exception() {
        both("one", "two");
        submit(Change.of(Recorder.LEDGER, "open"));
        log.orderAll();
        log.get("a").step();
        byte[] good = log.get("a").save();
        Random random = new Random(7);
        for (int i = 0; i < 3000; i++) {
            byte[] bad = Arrays.copyOf(good, i % 3 == 0 ? random.nextInt(good.length) : good.length);
            for (int flips = random.nextInt(4); flips > 0 && bad.length > 0; flips--) {
                bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            }
            try {
                SavedState.readFrom(new ByteArrayInputStream(bad));
            } catch (IOException expected) {
                assertTrue(expected.toString().length() > 0);
            }
        }
    }

    @Test
    void malformed_entries_are_counted_in_the_statistics_and_members_keep_equal_histories() {
        Random random = new Random(11);
        byte[] good = entryOf(Change.of(Recorder.LEDGER, "x").at(Target.where("role=worker or not zone=eu")));
        for (int i = 0; i < 3000; i++) {
            byte[] bad = Arrays.copyOf(good, random.nextInt(good.length) + 1);
            bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            log.submit(log.get("b"), ByteBuffer.wrap(bad), new CompletableFuture<>());
        }
        log.settle();
        log.members.values().forEach(TestMember::fireTimers);
        log.settle();

        assertTrue(log.get("a").statistics().number("control.malformed") > 1000);
        assertEquals(log.get("a").control().history(), log.get("b").control().history());
    }

    private byte[] entryOf(Change change) {
        ByteWriter out = new ByteWriter(64).putByte(ControlStateMachine.CHANGE);
        ChangeScope scope = new ChangeScope(change.type(), java.util.Set.of("r"));
        new ChangeProposal(1, true, false, 1000, scope, change.target(), change.rule(), change.argument()).write(out);
        return out.toBytes();
    }

    private void both(String... arguments) {
        for (String argument : arguments) {
            submit(Change.of(Recorder.LEDGER, argument));
            submit(Change.of(Recorder.LINES, argument));
        }
        log.settle();
    }

    private CompletableFuture<Outcome<Decision>> submit(Change change) {
        return Outcome.of(log.get("a").control().submit(change));
    }
}
