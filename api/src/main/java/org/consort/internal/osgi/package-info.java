/**
 * What Consort's own OSGi components share. It is not part of the API or the SPI, and a plain JVM never loads it.
 *
 * <p>Read {@link org.consort.internal.osgi.ManagedConfiguration} first.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.internal.osgi;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
