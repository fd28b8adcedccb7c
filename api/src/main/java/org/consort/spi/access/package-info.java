/** The roles of clients, for bundles that add routes or servers to a node. */
@Export
@Version("0.1.0")
@NullMarked
@Provisional
package org.consort.spi.access;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
