package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.spi.Slab;

/** The records that one protocol instance has stored in a log. */
public final class EpochRecords {

    /** Receives records. */
    public interface RecordConsumer {
        /** Receives one record. The slab is only borrowed for the call. */
        void record(Slab slab, int offset, int length);
    }

    private record Stored(ByteBuffer segment, SegmentReader.RecordRange range) {}

    private final EpochBoundary start;
    private final List<Stored> records = new ArrayList<>();

    EpochRecords(EpochBoundary start) {
        this.start = start;
    }

    public EpochBoundary start() {
        return start;
    }

    void add(ByteBuffer segment, SegmentReader.RecordRange range) {
        records.add(new Stored(segment, range));
    }

    /** Passes all records to the consumer, oldest first. */
    // Buffers are compared by identity, so that the records of one segment share one slab.
    @SuppressWarnings("ReferenceEquality")
    public void replay(RecordConsumer to) {
        ByteBuffer segment = ByteBuffer.allocate(0);
        Slab slab = Slab.of(segment);
        for (Stored record : records) {
            if (record.segment() != segment) {
                segment = record.segment();
                slab.release();
                slab = Slab.of(segment);
            }
            to.record(slab, record.range().offset(), record.range().length());
        }
        slab.release();
    }
}
