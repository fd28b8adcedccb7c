package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeliveryCursorTest {

    private static final long TERM = 3;
    private static final View FIRST =
            new View(1, 7, 10, View.Policy.MAJORITY, List.of(), 2, List.of(member(0, "a"), member(1, "b")));

    private final List<LogEntry> log = new ArrayList<>();
    private final DeliveryCursor cursor = new DeliveryCursor(FIRST, 20, 0);

    @BeforeEach
    void start() {
        commit(0, 1, new Command.Start(7, 2, List.of(0, 1)));
        commit(1, 1, new Command.Start(7, 2, List.of(0, 1)));
    }

    @Test
    void duplicate_and_out_of_order_commands_of_a_member_are_ignored() {
        assertEquals(
                List.of(false, true, false, true),
                Stream.of(3, 2, 2, 3)
                        .map(number -> commit(1, number, block()).isPresent())
                        .toList());
        assertEquals(24, cursor.nextIndex());
    }

    @Test
    void command_to_remove_a_member_is_ignored_if_it_is_from_an_earlier_raft_term() {
        assertEquals(Optional.empty(), commit(0, 2, new Command.Remove(TERM - 1, 1)));
        commit(0, 3, new Command.Remove(TERM, 1));

        assertEquals(List.of(member(0, "a")), cursor.view().members());
        assertEquals(Optional.empty(), commit(1, 2, block()));
    }

    @Test
    void a_joiner_that_two_members_admit_is_added_only_once() {
        commit(0, 2, new Command.Join(7, member(0, "c")));
        commit(1, 2, new Command.Join(7, member(0, "c")));

        assertEquals(
                List.of(member(0, "a"), member(1, "b"), member(2, "c")),
                cursor.view().members());
    }

    @Test
    void joiner_delivers_only_entries_after_the_view_that_admits_it_with_or_without_a_snapshot() {
        LogEntry snapshot = snapshot();
        commit(1, 2, block());
        commit(0, 2, new Command.Join(7, member(0, "c")));
        commit(1, 2, block());
        commit(1, 3, block());

        for (List<LogEntry> received : List.of(
                log, Stream.concat(Stream.of(snapshot), log.stream().skip(2)).toList())) {
            DeliveryCursor joiner =
                    new DeliveryCursor(cursor.view(), cursor.view().index() + 1, 2);
            assertEquals(
                    1,
                    received.stream()
                            .map(joiner::advance)
                            .filter(Optional::isPresent)
                            .count());
            assertEquals(cursor.nextIndex(), joiner.nextIndex());
        }
    }

    @Test
    void nothing_is_delivered_after_a_snapshot_that_skips_undelivered_blocks() {
        DeliveryCursor behind = cursor.copy();
        commit(1, 2, block());
        behind.advance(snapshot());
        commit(1, 3, block());

        assertEquals(Optional.empty(), behind.advance(log.get(3)));
        assertTrue(behind.hasGap());
    }

    private Optional<UndeliveredTail.Entry> commit(int origin, long number, Command.Operation operation) {
        LogEntry entry = new LogEntry(TERM, log.size(), new Command(origin, number, operation).encode(), false);
        log.add(entry);
        return cursor.advance(entry);
    }

    private LogEntry snapshot() {
        return new LogEntry(TERM, log.size() - 1, cursor.state().snapshot(), true);
    }

    private static Command.Deliver block() {
        return new Command.Deliver(new Block(1, Delivery.ATOMIC, 2, Slab.of(ByteBuffer.allocate(2)), 0, 2));
    }

    private static Member member(int ordinal, String name) {
        return new Member(ordinal, new MemberId(name, 1), Map.of(), Map.of());
    }
}
