package org.consort.host.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.submission.SlabPool;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.junit.jupiter.api.Test;

/**
 * Tests how many bytes a link for direct messages keeps in flight. That amount matters because the protocol's frames
 * queue behind those bytes in the network.
 */
class ReliableLinkTest {

    private static final int MIB = 1 << 20;
    private static final int FIRST_WINDOW = 32 << 10;

    private final Queue<ByteBuffer> data = new ArrayDeque<>();
    private final Queue<ByteBuffer> acknowledgements = new ArrayDeque<>();
    private final SendBuffer buffer = new SendBuffer(new SlabPool(0));
    private final ReliableLink sender = new ReliableLink(buffer, in -> {}, frame -> data.add(body(frame)));
    private final ReliableLink receiver =
            new ReliableLink(new SendBuffer(new SlabPool(0)), in -> {}, frame -> acknowledgements.add(body(frame)));
    private long nowNanos;

    private static ByteBuffer body(Frame frame) {
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.position(FrameKind.HEADER);
    }

    private void write(int bytes) {
        buffer.write(ByteBuffer.allocate(0), ByteBuffer.allocate(bytes));
        buffer.publish();
    }

    private long inFlight() {
        sender.flush(new Frame(), nowNanos);
        return sender.highestSent() - sender.acknowledged();
    }

    private void roundTrips(int count) {
        for (int i = 0; i < count; i++) {
            sender.flush(new Frame(), nowNanos);
            nowNanos += 100_000;
            data.forEach(frame -> receiver.receive(ByteReader.of(frame), nowNanos));
            data.clear();
            receiver.flush(new Frame(), nowNanos);
            acknowledgements.forEach(frame -> sender.receive(ByteReader.of(frame), nowNanos));
            acknowledgements.clear();
        }
    }

    @Test
    void small_messages_do_not_grow_the_window_for_a_later_large_message() {
        for (int i = 0; i < 60; i++) {
            write(30_000);
            roundTrips(1);
        }
        write(8 * MIB);
        assertTrue(inFlight() <= 4 * FIRST_WINDOW, () -> inFlight() + " bytes");
    }

    @Test
    void send_window_returns_to_its_initial_size_after_an_idle_second() {
        write(8 * MIB);
        roundTrips(30);
        nowNanos += 1_000_000_000;
        sender.tick(false, nowNanos);
        write(8 * MIB);
        assertEquals(FIRST_WINDOW, inFlight());
    }

    @Test
    void send_window_returns_to_its_initial_size_when_an_acknowledgement_is_overdue() {
        write(16 * MIB);
        roundTrips(8);
        assertEquals(MIB, inFlight());
        nowNanos += 1_000_000_000;
        sender.tick(false, nowNanos);
        roundTrips(1);
        assertEquals(FIRST_WINDOW, inFlight());
    }
}
