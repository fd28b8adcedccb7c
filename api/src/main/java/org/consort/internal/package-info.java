/** Helpers that Consort's own modules share. They are not part of the API or the SPI, and may change in any release. */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.internal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
