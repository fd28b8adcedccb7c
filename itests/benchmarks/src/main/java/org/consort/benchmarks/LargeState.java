package org.consort.benchmarks;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;

/** A replicated state of a given size in mebibytes. */
interface LargeState {

    int MEBIBYTE = 1 << 20;

    /** Returns this member's access to a state of the given kind, which is {@code region} or {@code table}. */
    static LargeState of(String kind, Group group, int mebibytes) {
        return switch (kind) {
            case "region" -> new OfMemory(group.get(Memory.class), mebibytes);
            case "table" -> new OfDatabase(group.get(Database.class), mebibytes);
            default -> throw new IllegalArgumentException("'" + kind + "' is no state: region or table is needed");
        };
    }

    /** Fills the state with data, up to its full size. */
    void fill();

    /** Writes a small part, selected by the number, and waits for the write to complete. */
    void touch(long number);

    /**
     * Waits until this member has applied all writes that were acknowledged at any member, and returns the size of its
     * state in mebibytes.
     */
    long size();

    /**
     * A state stored in a replicated memory region. Each {@code touch} adds 1 to a number in one chunk, and successive
     * calls cycle through the chunks.
     */
    record OfMemory(Memory memory, int mebibytes) implements LargeState {

        private static final String NAME = "large";
        private static final int CHUNK = 1 << 16;

        @Override
        public void fill() {
            memory.create(NAME, (long) mebibytes * MEBIBYTE).join();
            Region region = Session.on(memory).region(NAME);
            byte[] piece = new byte[MEBIBYTE];
            Arrays.fill(piece, (byte) 7);
            for (long at = 0; at < mebibytes; at++) {
                region.setRelease(at * MEBIBYTE, piece).join();
            }
        }

        @Override
        public void touch(long number) {
            long at = number * CHUNK % ((long) mebibytes * MEBIBYTE);
            Session.on(memory).region(NAME).getAndAdd(NumberType.LONG, at, 1L).join();
        }

        @Override
        public long size() {
            memory.sync().join();
            return Session.on(memory).region(NAME).sizeBytes() / MEBIBYTE;
        }
    }

    /** A state stored in a database table with rows of 1 KiB. Each {@code touch} writes one row. */
    record OfDatabase(Database database, int mebibytes) implements LargeState {

        private static final String NAME = "large";
        private static final int ROW = 1024;
        private static final int ROWS = MEBIBYTE / ROW;
        private static final int IN_FLIGHT = 8;

        @Override
        public void fill() {
            database.create(NAME, 2 * TableInfo.DEFAULT_QUOTA_BYTES * Math.max(1, mebibytes / 1024))
                    .join();
            List<CompletableFuture<?>> underWay = new ArrayList<>();
            for (long piece = 0; piece < mebibytes; piece++) {
                Transaction.Builder rows = Transaction.builder();
                for (long row = 0; row < ROWS; row++) {
                    rows.put(NAME, Key.of(piece * ROWS + row), new byte[ROW]);
                }
                underWay.add(database.submit(rows.build()));
                if (underWay.size() == IN_FLIGHT) {
                    underWay.remove(0).join();
                }
            }
            underWay.forEach(reply -> reply.join());
        }

        @Override
        public void touch(long number) {
            // Successive numbers select rows that are far apart. Every row is selected eventually, because the factor
            // and the row count are coprime.
            long row = number * 65_537 % ((long) mebibytes * ROWS);
            database.put(NAME, Key.of(row), new byte[ROW]).join();
        }

        @Override
        public long size() {
            database.linearizableSnapshot().join().close();
            return requireNonNull(database.tables().get(NAME)).rows() / ROWS;
        }
    }
}
