/**
 * Runs the protocol instances that order one log, one for each epoch, and passes frames, blocks and failure events to
 * them. Also holds the replicated vote on the next stack.
 *
 * <p>Read {@link org.consort.host.kernel.epochs.Epochs} first. Everything runs on the group's thread.
 */
@NullMarked
package org.consort.host.kernel.epochs;

import org.jspecify.annotations.NullMarked;
