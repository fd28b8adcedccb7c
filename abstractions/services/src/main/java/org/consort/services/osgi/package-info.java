/**
 * Replicated services for OSGi, configured by service properties. Read
 * {@link org.consort.services.osgi.DistributionProvider} first. Thread-safe; users' listeners are called on the group's
 * callback thread.
 */
@NullMarked
package org.consort.services.osgi;

import org.jspecify.annotations.NullMarked;
