/**
 * The monitoring data of a node, in a form that the container and the adapters for other frameworks share.
 * {@link org.consort.monitoring.MetricCatalogue} defines the metrics, and {@link org.consort.monitoring.Inventory}
 * provides the lists that the console shows. Both use only the public API, on the caller's thread.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.monitoring;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
