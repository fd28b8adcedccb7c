package org.consort.host.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.runtime.DataDirectory;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DivergenceLogTest {

    private static final int BLOCK_BYTES = 100_000;

    @TempDir
    private Path folder;

    /** If {@link DivergenceLog#keep} returns false, the member saves its whole state instead. */
    @ParameterizedTest
    @CsvSource({"10000000, true", "2100000, false"})
    void the_file_is_dropped_before_it_uses_space_that_a_log_has_reserved(long freeBytes, boolean isKept) {
        AtomicLong free = new AtomicLong(10_000_000);
        DataDirectory directory = new DataDirectory(folder, free::get);
        directory.reserve("orders", 2_000_000);
        DivergenceLog log = new DivergenceLog("orders", directory, Runnable::run);
        Member only = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
        log.fork(new View(7, 1, 1, View.Policy.MAJORITY, List.of(), 1, List.of(only)), false);

        free.set(freeBytes);
        log.block(new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(BLOCK_BYTES)), 0, BLOCK_BYTES), 2);

        assertEquals(isKept, log.keep((file, entries) -> {}));
        assertEquals(isKept, Files.exists(folder.resolve("divergence-orders-7.log")));
    }
}
