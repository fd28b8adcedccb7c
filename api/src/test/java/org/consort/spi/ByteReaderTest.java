package org.consort.spi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.protocol.MemberCodec;
import org.junit.jupiter.api.Test;

class ByteReaderTest {

    private static final Member MEMBER =
            new Member(7, new MemberId("ada", -3), Map.of("tcp", "10.0.0.1:7800"), Map.of("rack", "ä"));

    @Test
    void reads_back_the_fields_written_to_a_frame() {
        Frame frame = new Frame().putByte(200).putInt(-5).putLong(1L << 59).putInt(3);
        frame.putCopy(ByteBuffer.wrap(new byte[] {1, 2, 3}));
        MemberCodec.write(frame, List.of(MEMBER));

        ByteReader in = ByteReader.of(bytesOf(frame));

        assertEquals(200, in.getByte());
        assertEquals(-5, in.getInt());
        assertEquals(1L << 59, in.getCounter());
        assertArrayEquals(new byte[] {1, 2, 3}, in.getBytes(3));
        assertEquals(List.of(MEMBER), MemberCodec.readAll(in, 1));
        in.atEnd();
    }

    @Test
    void reads_back_the_values_written_by_a_byte_writer_that_had_to_grow() {
        ByteWriter out = new ByteWriter(0).putFlag(true).putShort(65_535).putDouble(-0.0);
        out.putText("\ufffdä").putId(MEMBER.id()).putTexts(MEMBER.properties());
        out.putList(List.of(1L, 2L), ByteWriter::putLong).putBytes(ByteBuffer.wrap(new byte[] {1, 2, 3}, 1, 2));
        out.putRaw(new byte[] {9});

        ByteReader in = ByteReader.of(out.buffer());

        assertTrue(in.getFlag());
        assertEquals(65_535, in.getShort());
        assertEquals(0.0, in.getFiniteDouble());
        assertEquals("\ufffdä", in.getText(5));
        assertEquals(MEMBER.id(), in.getId());
        assertEquals(MEMBER.properties(), in.getTexts());
        assertEquals(List.of(1L, 2L), in.getList(2, ByteReader::getLong));
        assertEquals(ByteBuffer.wrap(new byte[] {2, 3}), in.getBytesView(2));
        assertArrayEquals(new byte[] {9}, in.getRest(1));
        in.atEnd();
    }

    @Test
    void reads_a_big_endian_buffer_as_little_endian_and_does_not_change_it() {
        ByteBuffer buffer = ByteBuffer.wrap(new byte[] {9, 1, 0, 0, 0, 9}, 1, 4);
        ByteReader in = ByteReader.of(buffer);
        assertEquals(1, in.getInt());
        in.atEnd();
        assertEquals(0x01000000, buffer.getInt());
    }

    @Test
    void reader_stops_at_the_end_of_its_range_even_if_the_slab_is_longer() {
        Slab slab = Slab.of(ByteBuffer.allocate(16));
        ByteReader in = new ByteReader(slab, 4, 6);
        assertEquals(0, in.getInt());
        assertEquals(2, in.remaining());
        assertThrows(MalformedException.class, in::getInt);
        assertEquals(8, in.position());
        assertEquals(8, in.skip(2));
        in.atEnd();
    }

    @Test
    void reading_from_a_copy_does_not_advance_the_original_reader() {
        ByteReader in = ByteReader.of(new byte[8]);
        in.getInt();
        ByteReader ahead = in.copy();
        ahead.getInt();
        ahead.atEnd();
        assertEquals(4, in.remaining());
    }

    @Test
    void out_of_range_or_malformed_values_are_rejected() {
        refuses(new Frame().putByte(2), ByteReader::getFlag);
        refuses(new Frame().putLong(-1), ByteReader::getCounter);
        refuses(new Frame().putLong(ByteReader.COUNTER_LIMIT), ByteReader::getCounter);
        refuses(new Frame().putInt(-1), ByteReader::getOrdinal);
        refuses(new Frame().putInt(-1), in -> in.count(10, 0));
        refuses(new Frame().putInt(11), in -> in.count(10, 0));
        refuses(new Frame().putInt(Integer.MAX_VALUE), in -> in.count(Integer.MAX_VALUE, Integer.MAX_VALUE));
        refuses(new Frame().putInt(4).putByte(1), in -> in.getBytes(4));
        refuses(new Frame().putInt(2).putByte(0xc3).putByte(0x28), ByteReader::getText);
        refuses(new Frame().putInt(0).putLong(1), ByteReader::getId);
        refuses(new Frame().putInt(1), in -> in.skip(-1));
        refuses(new Frame().putByte(1), ByteReader::atEnd);
        refuses(new Frame().putInt(3), in -> in.getInt(0, 2));
        refuses(new Frame().putLong(-1), in -> in.getLong(0, 2));
        refuses(new Frame().putLong(Double.doubleToLongBits(Double.NaN)), ByteReader::getFiniteDouble);
        refuses(new Frame().putInt(1), in -> in.getRest(3));
        refuses(new Frame().putInt(1), in -> in.getRaw(Integer.MAX_VALUE));
    }

    @Test
    void corrupt_member_list_either_decodes_or_throws_malformed_exception() {
        Frame frame = new Frame();
        MemberCodec.write(frame, List.of(MEMBER, MEMBER));
        byte[] good = bytesOf(frame);
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] bad = Arrays.copyOf(good, random.nextInt(good.length + 1));
            for (int k = 0; bad.length > 0 && k < 3; k++) {
                bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            }
            try {
                assertTrue(MemberCodec.readAll(ByteReader.of(bad), 2).size() <= 2);
            } catch (MalformedException expected) {
                // This is the only exception that corrupt input may cause.
            }
        }
    }

    private static void refuses(Frame frame, Consumer<ByteReader> read) {
        ByteReader in = ByteReader.of(bytesOf(frame));
        assertThrows(MalformedException.class, () -> read.accept(in));
    }

    private static byte[] bytesOf(Frame frame) {
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.array();
    }
}
