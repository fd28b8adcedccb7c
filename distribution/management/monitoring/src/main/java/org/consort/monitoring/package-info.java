/**
 * What a node reports, in a form that the container and the adapters for other frameworks share.
 * {@link org.consort.monitoring.MetricCatalogue} has the metrics, and {@link org.consort.monitoring.Inventory} the
 * lists of the console. Both use only the public API, on the caller's thread.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.monitoring;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
