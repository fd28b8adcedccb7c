/**
 * The management operations of a node. A bundle adds its own operations with an {@link org.consort.commands.Extension}.
 *
 * <p>A {@link org.consort.commands.Route} holds the only implementation of an operation. Its handler runs on the
 * caller's thread, and waits for the group there. A {@link org.consort.commands.Command} describes how words become a
 * request to a route. The shell and the command line both use the {@link org.consort.commands.CommandRunner}, with
 * different {@link org.consort.commands.Endpoint}s.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.commands;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
