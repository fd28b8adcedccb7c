/**
 * Installs views and starts epochs, and publishes these changes to the other parts of the member. Also sends
 * heartbeats.
 *
 * <p>Read {@link org.consort.host.kernel.membership.Membership} first.
 */
@NullMarked
package org.consort.host.kernel.membership;

import org.jspecify.annotations.NullMarked;
