/**
 * Updates the bundles of models, protocols and transports while their group runs.
 *
 * <p>Read {@link org.consort.host.change.update.BundleUpdates} first.
 */
@NullMarked
package org.consort.host.change.update;

import org.jspecify.annotations.NullMarked;
