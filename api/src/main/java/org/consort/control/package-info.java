/**
 * Peer-to-peer control: coordinated changes to the members' local state, similar to two-phase commit. The group keeps
 * one linear history of all changes. A change is executed at its targets, the group agrees on the results, and all
 * members commit it or roll it back.
 *
 * <p>Start with {@link org.consort.control.Control}. All types here may be used from any thread; each handler interface
 * documents the threads on which it is called.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.control;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
