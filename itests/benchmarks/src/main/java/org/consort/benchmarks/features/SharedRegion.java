package org.consort.benchmarks.features;

import java.util.List;
import java.util.stream.IntStream;
import org.consort.memory.Memory;
import org.consort.memory.Region;
import org.consort.memory.Session;

/**
 * A new region of shared memory that is filled with data. It has a session for each caller, and at least one at each
 * member.
 *
 * @param regions the region as each session sees it
 */
record SharedRegion(List<Session> sessions, List<Region> regions) {

    /** How much is written at once, because a session limits its unreleased writes. */
    static final int FILL_BYTES = 1 << 20;

    static SharedRegion create(Trial trial, int bytes) throws Exception {
        Members<Memory> memories = ConsortGroup.model(trial, Memory.class);
        String name = trial.newName();
        memories.first().create(name, bytes).join();
        trial.closeLater(() -> memories.first().drop(name).join());
        memories.awaitAll(Memory::sync);
        List<Session> sessions = IntStream.range(0, Math.max(memories.size(), trial.callers()))
                .mapToObj(caller -> Session.on(memories.at(caller)))
                .toList();
        // A separate session fills the region, so that the callers' sessions begin without any write.
        Region filler = Session.on(memories.first()).region(name);
        for (int from = 0; from < bytes; from += FILL_BYTES) {
            filler.setRelease(from, Data.bytes(Math.min(FILL_BYTES, bytes - from)))
                    .join();
        }
        memories.awaitAll(Memory::sync);
        return new SharedRegion(
                sessions, sessions.stream().map(session -> session.region(name)).toList());
    }

    /** Returns the region as this caller sees it. */
    Region of(int caller) {
        return regions.get(caller);
    }
}
