package org.consort.memory.machine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.memory.MemoryError;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * The memory regions of a group. The group's thread looks them up by ID when it applies entries, and any thread may
 * look them up by name.
 */
final class Regions {

    private final Map<Long, RegionBytes> byId = new HashMap<>();
    private final Map<String, RegionBytes> byName = new ConcurrentSkipListMap<>();
    private final AtomicLong heldBytes = new AtomicLong();
    private long sizeBytes;

    /** Returns all regions by name. May be called on any thread. */
    Map<String, RegionBytes> byName() {
        return Collections.unmodifiableMap(byName);
    }

    /** Returns the region with this name, or null if there is none. May be called on any thread. */
    @Nullable
    RegionBytes get(String name) {
        return byName.get(name);
    }

    /** All regions, in the order in which they were created. */
    List<RegionBytes> all() {
        List<RegionBytes> all = new ArrayList<>(byId.values());
        all.sort(java.util.Comparator.comparingLong(RegionBytes::id));
        return all;
    }

    /** The total size of all regions. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** The size of chunks that are kept only by snapshots, and no longer by regions. */
    AtomicLong heldBytes() {
        return heldBytes;
    }

    /** Returns the memory that the regions take. May be called on any thread. */
    long allocatedBytes() {
        return byName.values().stream().mapToLong(RegionBytes::allocatedBytes).sum();
    }

    /**
     * Returns the region with the ID that a log entry specifies.
     *
     * @throws DeclinedException if the region no longer exists
     */
    RegionBytes find(long id) {
        RegionBytes found = byId.get(id);
        if (found == null) {
            throw new DeclinedException(
                    MemoryError.NO_SUCH_REGION,
                    "the region that entry " + id + " created no longer exists: discard what was written to it");
        }
        return found;
    }

    /**
     * Returns the region with this name.
     *
     * @throws DeclinedException if there is none
     */
    RegionBytes named(String name) {
        RegionBytes found = byName.get(name);
        if (found == null) {
            throw new DeclinedException(
                    MemoryError.NO_SUCH_REGION,
                    "there is no region '" + name + "': check the name, or create it first");
        }
        return found;
    }

    void add(RegionBytes region) {
        byId.put(region.id(), region);
        sizeBytes += region.sizeBytes();
        byName.put(region.name(), region);
    }

    void remove(RegionBytes region) {
        byId.remove(region.id());
        sizeBytes -= region.sizeBytes();
        byName.remove(region.name());
        region.close();
    }

    /**
     * Closes all regions after another state has replaced this state. May be called on any thread once the group's
     * thread has stopped writing to them.
     */
    void close() {
        byName.values().forEach(RegionBytes::close);
    }
}
