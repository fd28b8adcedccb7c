/** A group's metrics for Micrometer. */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.micrometer;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
