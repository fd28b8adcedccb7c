package org.consort.spi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class FrameTest {

    private final Slab slab = Slab.of(ByteBuffer.wrap(new byte[] {10, 11, 12, 13, 14, 15}));

    @Test
    void an_empty_frame_writes_nothing() {
        assertArrayEquals(new byte[0], bytes(new Frame()));
    }

    @Test
    void fields_are_little_endian_and_in_order() {
        Frame frame = new Frame().putByte(0x1FF).putInt(2).putLong(3);

        assertArrayEquals(new byte[] {-1, 2, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0}, bytes(frame));
    }

    @Test
    void slab_ranges_and_fields_are_written_in_the_order_in_which_they_were_added() {
        Frame frame = new Frame()
                .putByte(1)
                .putRange(slab, 1, 2)
                .putByte(2)
                .putRange(slab, 5, 1)
                .putRange(slab, 0, 0)
                .putByte(3);

        assertArrayEquals(new byte[] {1, 11, 12, 2, 15, 3}, bytes(frame));
    }

    @Test
    void frame_exposes_its_fields_and_ranges_for_a_gathering_write() {
        Frame frame = new Frame().putInt(7).putRange(slab, 1, 2).putByte(9);

        assertEquals(1, frame.ranges());
        assertEquals(slab, frame.slab(0));
        assertEquals(1, frame.offset(0));
        assertEquals(2, frame.rangeLength(0));
        assertEquals(4, frame.fieldEnd(0));
        assertEquals(5, frame.fieldPosition());
        assertEquals(7, frame.fields().getInt(0));
        assertEquals(7, frame.length());
    }

    @Test
    void frame_does_not_change_the_reference_count_of_its_slabs() {
        new Frame().putRange(slab, 0, 6).clear();

        assertEquals(1, slab.holders());
    }

    @Test
    void frame_grows_to_hold_thousands_of_fields_and_ranges() {
        Frame frame = new Frame();
        for (int i = 0; i < 5_000; i++) {
            frame.putByte(i).putRange(slab, i % 6, 1);
        }

        byte[] bytes = bytes(frame);

        assertEquals(10_000, bytes.length);
        for (int i = 0; i < 5_000; i++) {
            assertEquals((byte) i, bytes[2 * i]);
            assertEquals(10 + i % 6, bytes[2 * i + 1]);
        }
    }

    @Test
    void put_copy_copies_immediately_and_does_not_move_the_position_of_the_source() {
        ByteBuffer source = ByteBuffer.wrap(new byte[] {1, 2, 3}).position(1);

        Frame frame = new Frame().putCopy(source);
        source.put(1, (byte) 9);

        assertArrayEquals(new byte[] {2, 3}, bytes(frame));
        assertEquals(1, source.position());
    }

    @Test
    void put_copy_grows_the_frame_beyond_its_initial_capacity() {
        Frame frame = new Frame().putByte(1).putCopy(ByteBuffer.allocate(100_000));

        assertEquals(100_001, bytes(frame).length);
    }

    @Test
    void field_that_follows_a_slab_range_can_be_overwritten_later_by_its_position() {
        Frame frame = new Frame().putRange(slab, 0, 3);
        int at = frame.fieldPosition();
        frame.putInt(0).putByte(5).setInt(at, 42);

        assertArrayEquals(new byte[] {10, 11, 12, 42, 0, 0, 0, 5}, bytes(frame));
    }

    @Test
    void frame_can_be_filled_again_after_clear() {
        Frame frame = new Frame().putLong(1).putRange(slab, 0, 6);

        frame.clear();
        assertEquals(0, frame.length());
        assertEquals(0, frame.ranges());
        frame.putByte(8).putRange(slab, 5, 1);

        assertArrayEquals(new byte[] {8, 15}, bytes(frame));
    }

    @Test
    void range_outside_the_slab_is_rejected_and_leaves_the_frame_unchanged() {
        Frame frame = new Frame().putByte(1);

        assertThrows(IndexOutOfBoundsException.class, () -> frame.putRange(slab, 4, 3));
        assertThrows(IndexOutOfBoundsException.class, () -> frame.putRange(slab, -1, 1));
        assertThrows(IndexOutOfBoundsException.class, () -> frame.slab(0));
        assertArrayEquals(new byte[] {1}, bytes(frame));
    }

    /**
     * Returns the frame's bytes. The frame is written into the middle of a larger buffer, as a transport would write
     * it.
     */
    private static byte[] bytes(Frame frame) {
        ByteBuffer target = ByteBuffer.allocate(frame.length() + 7).order(ByteOrder.BIG_ENDIAN);
        target.position(3);
        frame.writeTo(target);
        assertEquals(3 + frame.length(), target.position());
        byte[] bytes = new byte[frame.length()];
        target.get(3, bytes);
        return bytes;
    }
}
