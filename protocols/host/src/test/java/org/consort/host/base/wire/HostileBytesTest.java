package org.consort.host.base.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;

class HostileBytesTest {

    private static final Member MEMBER =
            new Member(3, new MemberId("a", 77), Map.of("tcp", "127.0.0.1:1"), Map.of("site", "x"));
    private static final View VIEW = new View(9, 2, 5, View.Policy.STATIC, List.of("a", "b"), 4, List.of(MEMBER));

    private static byte[] viewBytes() {
        ByteWriter out = new ByteWriter();
        ViewCodec.write(out, VIEW);
        return out.toBytes();
    }

    @Test
    void view_is_unchanged_after_encoding_and_decoding() {
        assertEquals(VIEW, ViewCodec.readView(ByteReader.of(viewBytes())));
    }

    @Test
    void every_truncation_of_a_view_is_rejected_as_malformed() {
        byte[] whole = viewBytes();
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(MalformedException.class, () -> ViewCodec.readView(ByteReader.of(cut)), "at " + length);
        }
    }

    @Test
    void corrupted_frames_either_decode_or_are_rejected_as_malformed() {
        Random random = new Random(1);
        JoinRequest request = new JoinRequest(
                MEMBER,
                "at",
                List.of("ring"),
                List.of("control"),
                new StateCopy(StateCopy.Kind.LOG, true, 7, 1, 2),
                List.of("b"),
                8,
                new LogPosition(1, 2, 3),
                new FirstLog(7, 2));
        List<byte[]> samples = List.of(
                viewBytes(),
                request.write(new ByteWriter()).toBytes(),
                new JoinResponse(
                                JoinResponse.Verdict.WAIT, "why", "tcp", List.of("tcp@x"), 0, List.of(), StateCopy.NONE)
                        .write(new ByteWriter())
                        .toBytes(),
                new LogAnnouncement(
                                MEMBER,
                                StateCopy.NONE,
                                3,
                                LogAnnouncement.Activity.READY,
                                List.of("quorum"),
                                List.of("db"),
                                true,
                                4,
                                5,
                                new LogAnnouncement.Refusal(LogAnnouncement.Cause.UNFIT, "why"))
                        .write(new ByteWriter())
                        .toBytes(),
                side(random).write(new ByteWriter()).toBytes(),
                new StackEntry.Proposal(7, ProtocolStack.of("ring").with("resilience", "2"))
                        .write(new ByteWriter())
                        .toBytes(),
                new StackEntry.Answer(7, 3, false, "why")
                        .write(new ByteWriter())
                        .toBytes(),
                new StackEntry.Endpoint(7, "127.0.0.1:7900")
                        .write(new ByteWriter())
                        .toBytes());
        List<Consumer<ByteReader>> readers = List.of(
                ViewCodec::readView,
                JoinRequest::read,
                JoinResponse::read,
                LogAnnouncement::read,
                Heartbeat::read,
                StackEntry::read,
                StackEntry::read,
                StackEntry::read);
        for (int i = 0; i < 20_000; i++) {
            byte[] sample = samples.get(i % samples.size()).clone();
            for (int change = 0; change <= i % 3; change++) {
                sample[random.nextInt(sample.length)] = (byte) random.nextInt();
            }
            readOrRefuse(readers.get(i % samples.size()), sample);
        }
    }

    private static void readOrRefuse(Consumer<ByteReader> reader, byte[] sample) {
        try {
            reader.accept(ByteReader.of(sample));
        } catch (MalformedException e) {
            assertFalse(String.valueOf(e.getMessage()).isEmpty());
        }
    }

    @Test
    void block_with_inconsistent_lengths_counts_or_sequence_numbers_is_detected() {
        ByteBuffer bytes = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
        Entries.length(bytes, 0, 3);
        Entries.seq(bytes, 0, 5);
        Entries.length(bytes, 20, 0);
        Entries.seq(bytes, 20, 6);
        assertEquals("", Entries.fault(bytes, 0, 37, 2));
        assertFalse(Entries.fault(bytes, 0, 38, 2).isEmpty());
        assertFalse(Entries.fault(bytes, 0, 37, 3).isEmpty());
        Entries.length(bytes, 20, Integer.MAX_VALUE);
        assertFalse(Entries.fault(bytes, 0, 37, 2).isEmpty());
        Entries.length(bytes, 20, 0);
        Entries.seq(bytes, 20, 9);
        assertFalse(Entries.fault(bytes, 0, 37, 2).isEmpty());
    }

    private static Heartbeat side(Random random) {
        StateCopy.Side side = new StateCopy.Side(1, 2, random.nextLong(), 4, 5, 6, 7);
        return new Heartbeat(
                new StateCopy(StateCopy.Kind.ACTIVE, true, 1, 2, 3, List.of(4L), Optional.of(side)),
                true,
                0,
                0,
                LogStatus.WRITTEN,
                7);
    }
}
