/**
 * Applies the log to the state machines of the models, once and in order, and takes snapshots of the result.
 *
 * <p>Read {@link org.consort.host.kernel.log.LogApplier} first. Everything runs on the group's thread.
 */
@NullMarked
package org.consort.host.kernel.log;

import org.jspecify.annotations.NullMarked;
