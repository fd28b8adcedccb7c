/**
 * {@code consort standby}: runs an unmodified daemon on one of several machines. This is a process of its own, and a
 * client of a node's database. Read {@code ServiceLease} for who may run the daemon, and {@code Guard} for what stops
 * it in time. {@code StandbyExtension} is the part that runs in a node. See ADR 64.
 */
@NullMarked
package org.consort.standby;

import org.jspecify.annotations.NullMarked;
