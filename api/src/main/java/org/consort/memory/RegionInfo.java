package org.consort.memory;

import org.consort.Provisional;

/**
 * Information about a region at this member.
 *
 * @param name the region's name
 * @param index the index of the entry that created it
 * @param sizeBytes its size
 * @param allocatedBytes the memory allocated for it at this member; none is allocated for parts that were never written
 */
@Provisional
public record RegionInfo(String name, long index, long sizeBytes, long allocatedBytes) {

    /** The maximum size of a region: 64 GiB. */
    public static final long MAX_SIZE_BYTES = 1L << 36;
}
