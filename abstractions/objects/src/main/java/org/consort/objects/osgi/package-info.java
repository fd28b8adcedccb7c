/**
 * Membership and leadership as OSGi conditions.
 *
 * <p>Read {@link org.consort.objects.osgi.Conditions} first. Each condition has its own thread.
 */
@NullMarked
package org.consort.objects.osgi;

import org.jspecify.annotations.NullMarked;
