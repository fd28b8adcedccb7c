/**
 * Merges the sides of a network partition, and keeps what only the side that yields has ordered.
 *
 * <p>Read {@link org.consort.host.merge.PartitionMerge} first.
 */
@NullMarked
package org.consort.host.merge;

import org.jspecify.annotations.NullMarked;
