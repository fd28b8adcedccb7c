/** Packs and unpacks the files of jobs. It is not part of the API: only the scheduler and its commands use it. */
@Export(attribute = {"consort=internal", "mandatory:=consort"})
@Version("0.1.0")
@NullMarked
package org.consort.scheduler.archive;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
