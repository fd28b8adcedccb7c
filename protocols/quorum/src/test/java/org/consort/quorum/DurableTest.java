package org.consort.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableContext;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a member with durable storage sends a message only after the state that it depends on is on disk:
 * "persistent state, updated on stable storage before responding" (Ongaro 2014, §3.8, figure 3.1).
 */
class DurableTest {

    private static final long LINE = 7;
    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);
    private static final MemberId C = new MemberId("c", 1);
    private static final View VIEW =
            new View(LINE, 1, 1, View.Policy.MAJORITY, List.of(), 3, List.of(member(0, A), member(1, B), member(2, C)));

    /** A fake host in which the test decides when a disk sync completes. */
    private static final class Host implements DurableContext {
        final List<ByteBuffer> stored = new ArrayList<>();
        final List<String> sent = new ArrayList<>();
        final List<Long> delivered = new ArrayList<>();
        private final Frame frame = new Frame();
        private long syncs;
        boolean lastVote;
        long lastTerm;

        @Override
        public Channel.Offer send(MemberId to, Frame filled) {
            ByteBuffer flat = flat(filled);
            lastTerm = flat.order(ByteOrder.LITTLE_ENDIAN).getLong(1 + Long.BYTES);
            sent.add(flat.get(0) + " to " + to.name());
            if (flat.get(0) == MessageKind.VOTE) {
                lastVote = flat.get(18) == 1;
            }
            return Channel.Offer.ACCEPTED;
        }

        private static ByteBuffer flat(Frame filled) {
            ByteBuffer flat = ByteBuffer.allocate(filled.length());
            filled.writeTo(flat);
            return flat.flip();
        }

        boolean hasSent(int kind) {
            return sent.stream().anyMatch(s -> s.startsWith(kind + " "));
        }

        @Override
        public Frame newFrame() {
            return frame.clear();
        }

        @Override
        public void store(Frame record) {
            stored.add(flat(record));
        }

        @Override
        public long sync() {
            return ++syncs;
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            delivered.add(firstIndex);
        }

        @Override
        public void voters(VoterSet voters) {}

        @Override
        public void termBegins(long term) {}

        @Override
        public void needsSnapshot(MemberId from) {}

        @Override
        public void overwritten(Block block, long firstIndex) {}

        @Override
        public void install(View view) {}

        @Override
        public void excluded(String why) {}

        @Override
        public void stalled(String why) {}

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public void readable(long token, long index) {}

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return true;
        }

        @Override
        public void complain(MemberId peer, String why) {}
    }

    private final Host host = new Host();
    private DurableProtocol machine = make(B, host);
    private long now;

    private static DurableProtocol make(MemberId self, ProtocolContext host) {
        Settings settings = new Settings("protocol quorum", Map.of("storage", "durable"));
        return (DurableProtocol) new QuorumFactory().create(settings, self, host);
    }

    private static Member member(int ordinal, MemberId id) {
        return new Member(ordinal, id, Map.of(), Map.of());
    }

    @BeforeEach
    void begin() {
        machine.start(new EpochStart(1, VIEW, 2, List.of()), now);
        machine.linkUp(A, now);
        machine.linkUp(C, now);
    }

    private void checkpoint() {
        assertTrue(machine.checkpoint());
        end();
        stored();
    }

    private void end() {
        machine.flush(now);
    }

    private void stored() {
        machine.stored(host.syncs, now);
        end();
    }

    private void takes(MemberId from, Frame frame) {
        machine.onFrame(from, Slab.of(Host.flat(frame)), 0, frame.length(), now);
    }

    private static Frame frame(int kind, long term) {
        return new Frame().putByte(kind).putLong(LINE).putLong(term);
    }

    private static Frame ask(long term) {
        return frame(MessageKind.REQUEST_VOTE, term)
                .putByte(1)
                .putLong(0)
                .putLong(0)
                .putByte(0);
    }

    private static Frame append(long term) {
        return appendAfter(0, 0, term);
    }

    private static Frame appendAfter(long previous, long previousTerm, long term) {
        return appendAfter(previous, previousTerm, term, 0, List.of(EntryContent.NoOp.AT_ALL));
    }

    private static Frame appendAfter(
            long previous, long previousTerm, long term, long committed, List<EntryContent> contents) {
        Frame append = frame(MessageKind.APPEND, term);
        append.putLong(previous)
                .putLong(previousTerm)
                .putLong(committed)
                .putLong(0)
                .putLong(1)
                .putByte(0)
                .putByte(0)
                .putLong(0)
                .putLong(0)
                .putInt(contents.size());
        contents.forEach(content -> EntryCodec.write(append, new LogEntry(term, 0, content), LogRecords.NOBODY));
        return append;
    }

    /** Never change the file. An earlier release may misread other bytes, so they need a new format. */
    @Test
    void member_writes_the_frozen_record_of_each_kind() throws IOException {
        Block block = new Block(2, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.wrap(new byte[] {4, 5, 6})), 0, 3);
        List<EntryContent> contents = List.of(
                EntryContent.NoOp.AT_ALL,
                new EntryContent.BlockEntry(1, block),
                new EntryContent.ViewEntry(new View(
                        LINE,
                        2,
                        3,
                        View.Policy.MAJORITY,
                        List.of(),
                        3,
                        VIEW.members().subList(0, 2))),
                new EntryContent.ConfigurationEntry(VoterConfiguration.ofDisks(
                        List.of(new VoterId("a", 8)), List.of(new VoterId("b", 9)), VoterSet.Stage.FIXED)));
        checkpoint();

        takes(A, ask(3));
        takes(A, appendAfter(0, 0, 3, 1, contents));
        end();
        stored();
        takes(C, appendAfter(3, 3, 4));
        end();

        assertIterableEquals(
                Files.readAllLines(Path.of("src/test/resources/formats/0a8d3a74e/records.txt")),
                Stream.concat(host.stored.stream().map(ByteBuffer::array), machine.recordsToKeep().stream())
                        .map(HexFormat.of()::formatHex)
                        .toList());
    }

    @Test
    void member_sends_nothing_before_its_first_checkpoint_is_on_disk() {
        takes(A, ask(1));
        end();

        assertEquals(List.of(), host.sent);
    }

    @Test
    void vote_is_sent_only_after_it_is_on_disk() {
        checkpoint();
        takes(A, ask(5));
        end();
        assertFalse(
                host.hasSent(MessageKind.VOTE), "§3.4, §3.8: a server votes at most once in a term, over all crashes");

        stored();
        assertTrue(host.hasSent(MessageKind.VOTE));
    }

    @Test
    void entries_are_acknowledged_only_after_they_are_on_disk() {
        checkpoint();
        host.sent.clear();
        takes(A, append(3));
        end();
        stored();
        assertTrue(host.hasSent(MessageKind.APPENDED));
        host.sent.clear();

        takes(A, appendAfter(1, 3, 3));
        end();
        assertFalse(host.hasSent(MessageKind.APPENDED), "§3.5, §3.8: entries are on disk before the answer");
        stored();
        assertTrue(host.hasSent(MessageKind.APPENDED));
    }

    @Test
    void candidate_requests_votes_only_after_its_own_vote_is_on_disk() {
        checkpoint();
        now = 10_000_000_000L;
        machine.onDeadline(now);
        end();
        assertTrue(host.hasSent(MessageKind.REQUEST_VOTE), "a pre-vote binds nobody (§9.6)");
        host.sent.clear();
        takes(A, frame(MessageKind.VOTE, 0).putByte(0).putByte(1).putLong(0));
        end();
        assertFalse(host.hasSent(MessageKind.REQUEST_VOTE));

        stored();
        assertTrue(host.hasSent(MessageKind.REQUEST_VOTE));
    }

    @Test
    void leader_counts_itself_towards_the_quorum_only_after_the_entry_is_on_disk() {
        Host lone = new Host();
        DurableProtocol one = make(A, lone);
        View alone = new View(LINE, 1, 1, View.Policy.MAJORITY, List.of(), 1, List.of(member(0, A)));
        one.start(new EpochStart(1, alone, 2, List.of()), 0);
        one.checkpoint();
        one.flush(0);
        one.stored(lone.syncs, 0);
        one.flush(0);
        one.stored(lone.syncs, 0);
        Slab slab = Slab.of(ByteBuffer.allocate(8));
        one.submit(new Block(0, Delivery.ATOMIC, 1, slab, 0, 8));
        one.flush(0);
        assertEquals(List.of(), lone.delivered, "§10.2.1: it may write in parallel, and counts itself when it is done");

        one.stored(lone.syncs, 0);
        assertEquals(List.of(2L), lone.delivered);
        one.close();
    }

    @Test
    void member_does_not_vote_twice_in_one_term_across_a_restart() {
        checkpoint();
        takes(A, ask(5));
        end();
        stored();
        assertTrue(host.lastVote);

        restart();
        host.sent.clear();
        takes(C, ask(5));
        end();
        stored();
        assertTrue(host.hasSent(MessageKind.VOTE));
        assertFalse(host.lastVote, "§3.8: the vote is remembered");
    }

    @Test
    void restarted_member_denies_its_vote_to_a_candidate_with_a_shorter_log() {
        checkpoint();
        takes(A, append(3));
        end();
        stored();

        restart();
        takes(C, ask(9));
        end();
        stored();
        assertTrue(host.hasSent(MessageKind.VOTE));
        assertFalse(host.lastVote, "§3.6.1: the entry of term 3 was recovered from disk");
    }

    @Test
    void compaction_to_a_snapshot_preserves_the_term_and_the_later_entries() {
        checkpoint();
        List<ByteBuffer> records =
                new ArrayList<>(List.of(ByteBuffer.wrap(machine.snapshotRecord().orElseThrow())));
        takes(A, append(3));
        end();
        stored();
        String before = lastEntry();
        machine.recordsToKeep().forEach(record -> records.add(ByteBuffer.wrap(record)));
        restart(records);
        assertEquals(before, lastEntry(), "§5.1");
        takes(C, ask(2));
        end();
        assertEquals(3, host.lastTerm);
    }

    @Test
    void new_incarnation_that_has_lost_its_stored_term_does_not_reuse_that_term() {
        TermState first = new TermState(true);
        TermState second = new TermState(true);
        first.becomeCandidate(B);
        second.becomeCandidate(new MemberId("b", 2));
        assertTrue(first.number() != second.number());
    }

    @Test
    void member_does_not_start_an_election_while_its_disk_is_failing() {
        checkpoint();
        machine.diskFails("no space left on device", now);
        now = 20_000_000_000L;
        host.sent.clear();
        machine.onDeadline(now);
        end();
        assertFalse(host.hasSent(MessageKind.REQUEST_VOTE));

        machine.diskFails("", now);
        now = 40_000_000_000L;
        machine.onDeadline(now);
        end();
        assertTrue(host.hasSent(MessageKind.REQUEST_VOTE), "it recovers by itself");
    }

    @Test
    void crashed_member_is_removed_from_the_view_but_remains_a_voter() {
        lead();

        assertEquals("1.2", lastEntryAfterTheDeathOfC(), "a view");
        assertEquals(A + "," + B + "," + C, machine.statistics().text("quorum.voters"));
    }

    /**
     * Member c is a voter in the next epoch. If c has not yet stored the start of that epoch, it needs the end of this
     * epoch's log when it restarts.
     */
    @Test
    void leader_whose_epoch_has_ended_does_not_remove_a_crashed_member() {
        lead();

        assertEquals(List.of(), machine.stop());

        assertEquals("1.1", lastEntryAfterTheDeathOfC());
    }

    private void lead() {
        checkpoint();
        now = 10_000_000_000L;
        machine.onDeadline(now);
        takes(A, frame(MessageKind.VOTE, 0).putByte(0).putByte(1).putLong(0));
        end();
        stored();
        takes(A, frame(MessageKind.VOTE, host.lastTerm).putByte(1).putByte(1).putLong(host.lastTerm));
        end();
        stored();
        takes(
                A,
                frame(MessageKind.APPENDED, host.lastTerm).putLong(1).putLong(0).putByte(1));
        end();
        assertEquals("leader", machine.statistics().text("quorum.role"));
        assertEquals(1, machine.statistics().number("quorum.committed"));
    }

    private String lastEntryAfterTheDeathOfC() {
        machine.crashed(C, now);
        end();
        return lastEntry();
    }

    /** Returns the term and the position of the last log entry, as "term.position". */
    private String lastEntry() {
        Statistics statistics = machine.statistics();
        return statistics.number("quorum.last.term") + "." + statistics.number("quorum.last.position");
    }

    private void restart() {
        restart(List.copyOf(host.stored));
    }

    private void restart(List<ByteBuffer> records) {
        Member process = new Member(0, new MemberId("b", 2), Map.of(), Map.of(VoterId.DISK_PROPERTY, "1"));
        machine.close();
        machine = make(process.id(), host);
        for (ByteBuffer record : records) {
            Slab slab = Slab.of(record.duplicate());
            machine.recovered(slab, 0, record.remaining());
            slab.release();
        }
        machine.resume(new EpochStart(1, VIEW, 2, List.of(), false, VoterSet.NONE), process, now);
        machine.replicas(List.of(member(0, A), member(2, C)), now);
        end();
        stored();
    }
}
