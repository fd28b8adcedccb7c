package org.consort.memory;

import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.RejectedException;
import org.consort.spi.memory.RegionView;

/** A read that runs later, on another thread than the session's. */
record DeferredRead<T>(long offset, int length, BiFunction<RegionView, StoreBuffer, T> reader) {

    /** Runs the read and returns its outcome. May be called from any thread. */
    Outcome<T> done(Session session, String region, StoreBuffer seen) {
        try {
            // Take the position before the read, so that the read reflects at least all entries up to this position.
            Receipt position = session.memory().position();
            Supplier<T> looks = () -> {
                RegionView here = session.backend().regionView(region).orElseThrow(() -> StableReader.missing(region));
                if (offset < 0 || offset > here.sizeBytes() - length) {
                    throw new RejectedException(
                            MemoryError.OUT_OF_RANGE,
                            "region '" + region + "' now has " + here.sizeBytes() + " bytes, too few to read " + length
                                    + " at offset " + offset);
                }
                return reader.apply(here, seen);
            };
            return new Outcome.Done<>(position, StableReader.retrying(looks));
        } catch (ConsortException e) {
            return e.outcome();
        }
    }
}
