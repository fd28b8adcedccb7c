package org.consort.memory;

import org.consort.spi.memory.RegionView;

/** Placeholder for the view of a region that was not looked up yet. */
final class UnresolvedRegion implements RegionView {

    @Override
    public long id() {
        return 0;
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public long stamp() {
        return ENDED;
    }

    @Override
    public long word(long number) {
        return 0;
    }

    @Override
    public void copy(long offset, byte[] into) {}

    @Override
    public boolean validate(long stamp) {
        return false;
    }
}
