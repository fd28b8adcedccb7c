/**
 * Helpers that Consort's own OSGi components share. This package is not part of the API or the SPI, and a plain JVM
 * never loads it.
 *
 * <p>Read {@link org.consort.internal.osgi.ManagedConfiguration} first.
 *
 * <p>The export is qualified: only a bundle that imports it with the attribute {@code consort=internal} is wired to it.
 */
@Export(attribute = {"consort=internal", "mandatory:=consort"})
@Version("0.2.0")
@NullMarked
package org.consort.internal.osgi;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
