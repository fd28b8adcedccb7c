/**
 * Fault-tolerant collective operations: barrier, broadcast, scatter, gather and reduce on arrays of numbers, with the
 * failure modes of FT-MPI.
 *
 * <p>Start with {@link org.consort.collectives.Collectives}, then {@link org.consort.collectives.Communicator}.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.collectives;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
