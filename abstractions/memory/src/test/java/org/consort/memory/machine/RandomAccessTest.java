package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.junit.jupiter.api.Test;

/** Compares a session's reads with a {@link ByteBuffer} that gets the same writes, while releases succeed or fail. */
class RandomAccessTest {

    private static final int SIZE = 3 << 16;
    private static final List<String> NAMES = List.of("one", "two");

    private final Random random = new Random(1);
    private final Cluster cluster = new Cluster(1);
    private final Session session = Session.on(cluster.at(0));
    private final List<Region> regions = NAMES.stream().map(session::region).toList();
    private final List<ByteBuffer> expected = NAMES.stream()
            .map(name -> ByteBuffer.allocate(SIZE).order(ByteOrder.LITTLE_ENDIAN))
            .toList();

    @Test
    void session_reads_what_it_wrote_and_publishes_exactly_that() {
        NAMES.forEach(name -> cluster.settled(cluster.at(0).create(name, SIZE)));
        for (int step = 0; step < 20_000; step++) {
            int which = random.nextInt(NAMES.size());
            write(regions.get(which), expected.get(which));
            read(regions.get(which), expected.get(which));
            if (random.nextInt(20) == 0) {
                cluster.nodes.get(0).rejects = random.nextInt(4) == 0;
                session.release();
                cluster.nodes.get(0).rejects = false;
            }
            if (random.nextInt(100) == 0) {
                readAcquiring(regions.get(which), expected.get(which));
            }
        }
        cluster.settle();
        cluster.settled(session.release());

        for (int which = 0; which < NAMES.size(); which++) {
            Region other = Session.on(cluster.at(0)).region(NAMES.get(which));
            for (int at = 0; at < SIZE; at += 8) {
                assertEquals(expected.get(which).getLong(at), other.getLong(at));
            }
        }
    }

    private void write(Region region, ByteBuffer model) {
        int at = offset();
        long bits = random.nextLong();
        switch (random.nextInt(5)) {
            case 0 -> {
                region.setLong(at, bits);
                model.putLong(at, bits);
            }
            case 1 -> {
                region.setInt(at, (int) bits);
                model.putInt(at, (int) bits);
            }
            case 2 -> {
                region.setByte(at, (byte) bits);
                model.put(at, (byte) bits);
            }
            case 3 -> {
                for (int word = at & -8; word < at + 100; word += 8) {
                    region.setLong(word, bits + word);
                    model.putLong(word, bits + word);
                    assertEquals(bits + word, region.getLong(word));
                }
            }
            default -> {
                byte[] bytes = new byte[random.nextInt(200)];
                random.nextBytes(bytes);
                region.set(at, bytes);
                model.put(at, bytes);
            }
        }
    }

    private void read(Region region, ByteBuffer model) {
        int at = offset();
        assertEquals(model.getLong(at), region.getLong(at));
        assertEquals(model.getLong(at & -8), region.getLong(at & -8));
        assertEquals(model.getInt(at), region.getInt(at));
        assertEquals(model.getShort(at), region.getShort(at));
        byte[] into = new byte[random.nextInt(300)];
        Arrays.fill(into, (byte) 1);
        assertArrayEquals(Arrays.copyOfRange(model.array(), at, at + into.length), region.get(at, into));
    }

    private void readAcquiring(Region region, ByteBuffer model) {
        int at = offset();
        assertArrayEquals(Arrays.copyOfRange(model.array(), at, at + 300), cluster.settled(region.getAcquire(at, 300)));
    }

    /** Returns an offset near the border between two pages or chunks. */
    private int offset() {
        return (1 + random.nextInt(SIZE / 8192 - 1)) * 8192 + random.nextInt(300) - 150;
    }
}
