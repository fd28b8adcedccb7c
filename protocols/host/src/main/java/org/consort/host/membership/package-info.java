/**
 * Installs views and starts epochs, and publishes these changes to the other parts of the member. Also sends heartbeats
 * and crash reports.
 *
 * <p>Read {@link org.consort.host.membership.Membership} first.
 */
@NullMarked
package org.consort.host.membership;

import org.jspecify.annotations.NullMarked;
