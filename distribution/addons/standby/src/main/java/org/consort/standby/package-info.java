/**
 * Implements {@code consort standby}, which runs an unmodified daemon on one of several machines. The command is a
 * separate process, and a client of a node's database. Read {@code ServiceLease} to see which candidate may run the
 * daemon, and {@code Guard} to see how the daemon is stopped in time. {@code StandbyExtension} is the part that runs
 * inside a node. See ADR 64.
 */
@NullMarked
package org.consort.standby;

import org.jspecify.annotations.NullMarked;
