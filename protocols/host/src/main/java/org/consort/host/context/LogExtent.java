package org.consort.host.context;

/**
 * The extent of a log on disk.
 *
 * @param disk see {@link org.consort.VoterId#disk}
 * @param line see {@link org.consort.View#line}
 * @param timeline of its last committed entry
 * @param committedIndex of the last entry that this node knows to be committed
 * @param lastIndex of its last message. Other members may have committed and acknowledged it
 */
public record LogExtent(long disk, long line, long timeline, long committedIndex, long lastIndex) {}
