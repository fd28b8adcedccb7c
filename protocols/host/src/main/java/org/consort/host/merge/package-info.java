/**
 * Resolves a network partition: one side yields and rejoins. The entries that only this side has ordered are saved in a
 * divergence file.
 *
 * <p>Read {@link org.consort.host.merge.PartitionMerge} first.
 */
@NullMarked
package org.consort.host.merge;

import org.jspecify.annotations.NullMarked;
