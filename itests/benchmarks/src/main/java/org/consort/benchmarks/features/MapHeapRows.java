package org.consort.benchmarks.features;

import java.lang.management.ManagementFactory;

/** The heap that a map needs for one copy of one entry. */
final class MapHeapRows {

    /** Enough entries to reach all of Hazelcast's partitions. */
    private static final int FIRST_ENTRIES = 2000;

    private static final int HAZELCAST_COPIES = 2;

    private MapHeapRows() {}

    static void addTo(RowList rows) {
        rows.one(
                "map.heap",
                Input.untouched(
                        "each copy of an entry, %d entries from Integer to Long",
                        rows.sizes().rows()),
                new Side(
                        "Consort",
                        trial -> time ->
                                measure(Maps.CONSORT, trial, rows.stack().members())),
                new Side("Hazelcast IMap", trial -> time -> measure(Maps.PARTITIONED, trial, HAZELCAST_COPIES)));
    }

    /**
     * Starts new members for each measurement, because used ones would release the memory of earlier maps meanwhile.
     */
    private static Sample measure(Maps kind, Trial row, int copies) throws Exception {
        try (Testbed testbed = row.testbed().another();
                Trial trial = new Trial(testbed, row.size(), 1)) {
            // The first map also allocates the structures that all maps share.
            Maps.fill(kind.create(trial, Long.class), FIRST_ENTRIES, key -> 0L);
            long before = liveHeapBytes();
            Maps.fill(kind.create(trial, Long.class), trial.size(), key -> (long) key);
            return Sample.of((double) (liveHeapBytes() - before) / trial.size() / copies, Sample.Unit.BYTES);
        }
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
