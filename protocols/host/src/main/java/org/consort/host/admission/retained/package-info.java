/**
 * Continues a group in memory from the copies that remain: the state that a node retains while it rejoins, and the
 * reports that tell the others which nodes may still have one.
 *
 * <p>Read {@link org.consort.host.admission.retained.RetainedState} first.
 */
@NullMarked
package org.consort.host.admission.retained;

import org.jspecify.annotations.NullMarked;
