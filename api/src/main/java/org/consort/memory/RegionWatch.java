package org.consort.memory;

import org.consort.spi.model.WatchCursor;

/**
 * A range of bytes to watch, and the progress of its listener. It stays valid when the member rejoins or the model's
 * bundle is updated. A watch can be registered only once.
 */
public final class RegionWatch extends WatchCursor.Owner {

    private final String region;
    private final long offset;
    private final long length;

    private RegionWatch(String region, long offset, long length) {
        super(WatchCursor.NOT_STARTED);
        this.region = region;
        this.offset = offset;
        this.length = length;
    }

    /** Returns a watch that covers the whole of the named region. */
    public static RegionWatch of(String region) {
        return new RegionWatch(region, 0, Long.MAX_VALUE);
    }

    /**
     * Watches a range of bytes.
     *
     * @throws IllegalArgumentException if the range begins before 0, or is empty
     */
    public static RegionWatch of(String region, long offset, long length) {
        if (offset < 0 || length < 1) {
            throw new IllegalArgumentException("invalid watch of " + length + " bytes at offset " + offset
                    + ": use an offset of at least 0 and a length of at least 1");
        }
        return new RegionWatch(region, offset, length);
    }

    /** The name of the region. */
    public String region() {
        return region;
    }

    /** Returns the offset of the first watched byte in the region. */
    public long offset() {
        return offset;
    }

    /** The length in bytes; {@link Long#MAX_VALUE} for the rest of the region. */
    public long length() {
        return length;
    }

    /** The log index up to which the listener has been notified of everything; -1 before the watch begins. */
    public long notifiedIndex() {
        return WatchCursor.of(this).position();
    }
}
