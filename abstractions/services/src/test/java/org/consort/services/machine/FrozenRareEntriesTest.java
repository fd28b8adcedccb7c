package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Freezes the entries that the calls of {@code FrozenEntriesTest} do not cause. Other bytes need a new level. */
class FrozenRareEntriesTest {

    @Test
    void results_have_the_frozen_bytes() {
        assertBytes("08 0100000073 0100000000000000 02", EntryCodec.result("s", 1, new byte[] {2}));
        assertBytes("12 0100000073 0100000000000000 02", EntryCodec.answer("s", 1, ByteBuffer.wrap(new byte[] {2})));
    }

    @Test
    void reports_about_a_replica_have_the_frozen_bytes() {
        assertBytes(
                "0c 0100000073 0100000000000000 0100000072 0200000000000000",
                EntryCodec.checkpointFailed("s", 1, "r", 2));
        assertBytes("0e 0100000073 0100000000000000 0200000000000000 0300000000000000", EntryCodec.size("s", 1, 2, 3));
        assertBytes("10 0100000073", EntryCodec.acceptRelease("s"));
    }

    private static void assertBytes(String fields, ByteBuffer entry) {
        assertEquals(ByteBuffer.wrap(HexFormat.of().parseHex(fields.replace(" ", ""))), entry);
    }
}
