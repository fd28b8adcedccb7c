package org.consort.spi.memory;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The bytes of a region at one member. One thread changes them, and any thread can read them without a lock. A read is
 * valid if nothing has changed in the meantime:
 *
 * <pre>{@code
 * long stamp = view.stamp();
 * long word = view.word(0);
 * if (view.validate(stamp)) { … }
 * }</pre>
 *
 * <p>Applications use {@link org.consort.memory.Region} instead.
 */
@ProviderType
public interface RegionView {

    /**
     * The stamp of a view that is no longer valid, because the region was dropped or this member has adopted another
     * state.
     */
    long ENDED = -1;

    /**
     * Returns the region's ID, which is the index of the entry that created the region. A later region with the same
     * name has a different ID.
     */
    long id();

    /** The size of the region, in bytes. */
    long sizeBytes();

    /**
     * Begins a read, and returns the stamp to pass to {@code validate}. The stamp is odd while an entry is being
     * written, {@link #ENDED} if the view is no longer valid, and even otherwise.
     */
    long stamp();

    /**
     * Reads 8 bytes, little-endian. Bytes beyond the end of the region are 0.
     *
     * @param number the offset divided by 8; the word must start inside the region
     */
    long word(long number);

    /**
     * Fills an array with the bytes from the given offset on. The range must lie inside the region. The bytes are
     * arbitrary unless {@link #validate} then returns true.
     */
    void copy(long offset, byte[] into);

    /** Ends a read. Returns true if the bytes that were read are consistent, and false if the read must be repeated. */
    boolean validate(long stamp);
}
