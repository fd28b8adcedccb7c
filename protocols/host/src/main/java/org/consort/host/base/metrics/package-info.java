/**
 * The counters and histograms of a group. The counters outlive the incarnations of the member.
 *
 * <p>Read {@link org.consort.host.base.metrics.GroupCounters} first.
 */
@NullMarked
package org.consort.host.base.metrics;

import org.jspecify.annotations.NullMarked;
