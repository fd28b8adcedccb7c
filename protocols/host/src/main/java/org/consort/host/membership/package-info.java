/**
 * Changes of the view and of the epoch, heartbeats, and crash reports.
 *
 * <p>Read {@link org.consort.host.membership.Membership} first.
 */
@NullMarked
package org.consort.host.membership;

import org.jspecify.annotations.NullMarked;
