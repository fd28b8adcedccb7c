/**
 * The invariants that every run must satisfy. Each class checks one property of a recorded history.
 *
 * <p>Start with {@link org.consort.testkit.check.History}.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.testkit.check;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
