package org.consort.ratis;

/** An encoded {@link Command}, or a snapshot of the {@link OrderingState}, with its position in Ratis's log. */
record LogEntry(long term, long index, byte[] bytes, boolean isSnapshot) {}
