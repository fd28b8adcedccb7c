/**
 * The API for users of Consort. A {@link org.consort.Node} joins {@link org.consort.Group}s, and every request to a
 * group ends with a result or a {@link org.consort.ConsortException}.
 *
 * <p>Start with {@link org.consort.Group}. All types in this package may be used from any thread.
 */
@Export
@Version("0.3.0")
@NullMarked
package org.consort;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
