/** A lock provider for ShedLock that stores the locks in a Consort group. */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.shedlock;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
