/**
 * The management operations of a node. This package is exported only for Consort's own bundles.
 *
 * <p>A {@link org.consort.commands.Route} has the only implementation of an operation. Its handler runs on the caller's thread, and waits for
 * the group there.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.commands;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
