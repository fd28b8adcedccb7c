/**
 * A cluster manager for Vert.x. Read {@link org.consort.vertx.ConsortClusterProvider} first. It uses the asynchronous
 * methods of the distributed objects, and completes each future on the caller's Vert.x context.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.vertx;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
