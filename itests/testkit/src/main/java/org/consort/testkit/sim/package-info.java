/**
 * A deterministic simulation of a cluster on one thread. Virtual time, network faults and crashes all derive from one
 * seed.
 *
 * <p>{@link org.consort.testkit.sim.ProtocolSim} runs <em>bare machines</em>: protocols on a minimal host, without
 * disks or models. {@code ClusterSim} runs complete nodes over {@code SimTransport}. Start with
 * {@link org.consort.testkit.sim.Schedule}.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.testkit.sim;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
