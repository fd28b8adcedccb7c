/**
 * Replicated services: any object behind an interface, made highly available. Each replica of a service is an object at
 * one member. Callers use a proxy, and do not notice which members join or leave. A data replication algorithm keeps
 * the objects consistent; see {@code org.consort.spi.replication}.
 *
 * <p>Start with {@link org.consort.service.Services}. All types in this package may be used from any thread. Users'
 * objects are called on worker threads, one call at a time.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.service;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
