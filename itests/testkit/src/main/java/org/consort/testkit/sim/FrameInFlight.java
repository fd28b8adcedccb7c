package org.consort.testkit.sim;

import org.consort.spi.Slab;

/** A frame in flight. It has its own slab, in which it begins at an arbitrary offset. */
record FrameInFlight(Slab slab, int offset, int length) {}
