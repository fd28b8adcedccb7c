/**
 * Helpers that Consort's own modules share. They are not part of the API or the SPI, and may change in any release.
 *
 * <p>The export is qualified: only a bundle that imports it with the attribute {@code consort=internal} is wired to it.
 */
@Export(attribute = {"consort=internal", "mandatory:=consort"})
@Version("0.2.0")
@NullMarked
package org.consort.internal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
