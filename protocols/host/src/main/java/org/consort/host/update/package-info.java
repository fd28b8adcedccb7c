/**
 * Updates the bundles of models, protocols and transports while their group runs.
 *
 * <p>Read {@link org.consort.host.update.BundleUpdates} first.
 */
@NullMarked
package org.consort.host.update;

import org.jspecify.annotations.NullMarked;
