package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Freezes the entries that the calls of {@code FrozenEntriesTest} do not cause. Other bytes need a new level. */
class FrozenRareEntriesTest {

    @Test
    void retraction_and_abort_have_the_frozen_bytes() {
        assertEquals(bytes("040100000000000000"), RequestCodec.retract(1));
        assertEquals(bytes("0601000000000000000200000000000000"), RequestCodec.abort(1, 2));
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }
}
