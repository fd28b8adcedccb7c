package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.consort.spi.ByteReader;

/**
 * The content of an epoch log as it was read from disk: the snapshot to start from, and the batches of records after
 * it.
 */
public final class EpochLogFiles {

    /** A valid batch and the segment that it is in. */
    record Kept(SegmentReader segment, SegmentReader.ValidBatch batch) {}

    private final LogFileName snapshot;
    private final List<Kept> batches = new ArrayList<>();
    final List<LogFileName> segments = new ArrayList<>();
    private OptionalLong next = OptionalLong.empty();
    private long lastSegment;
    private long lastGeneration;

    EpochLogFiles(LogFileName snapshot) {
        this.snapshot = snapshot;
    }

    /** Returns the sequence number of the epoch log that these files belong to. */
    public long epochLog() {
        return snapshot.epochLog();
    }

    /**
     * Returns the last generation that was started, even if its snapshot was not completed. A generation number is
     * never reused.
     */
    public long lastGeneration() {
        return lastGeneration;
    }

    /** Returns the name of the snapshot's file. */
    public String snapshotFile() {
        return snapshot.text();
    }

    long snapshotGeneration() {
        return snapshot.generation();
    }

    /** Returns the approximate total size of the records, in bytes. */
    public long bytes() {
        long sum = 0;
        for (Kept kept : batches) {
            for (SegmentReader.RecordRange place : kept.batch().records()) {
                sum += place.length();
            }
        }
        return sum;
    }

    /**
     * Splits the records at the boundaries of epochs, oldest first.
     *
     * @param first the position of the snapshot
     * @throws org.consort.spi.MalformedException if a boundary can't be decoded
     */
    public List<EpochRecords> epochs(EpochBoundary first) {
        List<EpochRecords> epochs = new ArrayList<>(List.of(new EpochRecords(first)));
        boolean isBoundary = false;
        for (Kept kept : batches) {
            ByteBuffer segment = kept.segment().bytes();
            for (SegmentReader.RecordRange record : kept.batch().records()) {
                if (isBoundary) {
                    ByteReader in = ByteReader.of(segment.slice(record.offset(), record.length()));
                    epochs.add(new EpochRecords(EpochBoundary.read(in)));
                } else if (record.length() > 0) {
                    epochs.get(epochs.size() - 1).add(segment, record);
                }
                isBoundary = record.length() == 0;
            }
        }
        return epochs;
    }

    void addBatches(SegmentReader segment) {
        long last = isEmpty() ? Long.MIN_VALUE : lastBatch();
        for (SegmentReader.ValidBatch batch : segment.batches()) {
            if (batch.number() > last) {
                batches.add(new Kept(segment, batch));
            }
        }
        next = OptionalLong.of(Math.max(next.orElse(segment.next()), segment.next()));
    }

    /**
     * Returns true if no batch is missing between the batches read so far and the given segment. Even a segment without
     * a valid batch has the number of its first batch in its header.
     */
    boolean isFollowedBy(SegmentReader segment) {
        return next.isEmpty() || segment.first() <= next.getAsLong();
    }

    void noteSegment(LogFileName segment) {
        lastSegment = Math.max(lastSegment, segment.segment());
        lastGeneration = Math.max(lastGeneration, segment.generation());
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    long lastSegment() {
        return lastSegment;
    }

    long lastBatch() {
        return batches.get(batches.size() - 1).batch().number();
    }

    ByteBuffer lastBatchBytes() {
        Kept last = batches.get(batches.size() - 1);
        return last.segment().bytesOf(last.batch());
    }
}
