package org.consort.testkit.fuzz;

import java.util.ArrayList;
import java.util.List;

/** A fuzz target that allocates and retains memory for a single input until the heap is full. */
public final class Hoarding {

    private Hoarding() {}

    /** Runs the fuzz target on one input. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        List<byte[]> kept = new ArrayList<>();
        while (kept.size() < 100_000) {
            kept.add(new byte[1 << 20]);
        }
        throw new IllegalStateException("100 GB fit into the heap, with " + bytes.length + " bytes of input");
    }
}
