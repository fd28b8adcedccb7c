/**
 * The state machine of replicated services. It decides which members replicate a service, keeps the state as
 * checkpoints and operations, and completes the callers' futures. How calls are executed is up to the service's
 * {@link org.consort.spi.replication.Replication}.
 *
 * <p>Read {@link org.consort.services.machine.ServicesStateMachine} first, then
 * {@link org.consort.services.machine.ReplicatedService}. Called on the group's thread. Users' objects run on worker
 * threads, see {@link org.consort.services.machine.ObjectExecutor}.
 */
@NullMarked
package org.consort.services.machine;

import org.jspecify.annotations.NullMarked;
