/**
 * What the host asks Consort's own models about earlier formats. This package is not part of the API or the SPI.
 *
 * <p>The export is qualified: only a bundle that imports it with the attribute {@code consort=internal} is wired to it.
 */
@Export(attribute = {"consort=internal", "mandatory:=consort"})
@Version("0.1.0")
@NullMarked
package org.consort.internal.formats;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
