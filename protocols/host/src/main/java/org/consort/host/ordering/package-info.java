/**
 * What a member asks of the ordering besides submissions: linearizable reads, votes, and backpressure. Also reports when nothing is ordered.
 *
 * <p>Read {@link org.consort.host.ordering.LinearizableReads} first.
 */
@NullMarked
package org.consort.host.ordering;

import org.jspecify.annotations.NullMarked;
