/**
 * Services that build on the protocol's ordering: linearizable reads, votes and backpressure. A watchdog reports when
 * nothing is ordered.
 *
 * <p>Read {@link org.consort.host.kernel.ordering.LinearizableReads} first.
 */
@NullMarked
package org.consort.host.kernel.ordering;

import org.jspecify.annotations.NullMarked;
