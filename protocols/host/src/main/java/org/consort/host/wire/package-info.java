/**
 * The byte layouts of the host's frames and log entries, and their validation. These classes keep no state.
 *
 * <p>Read {@link org.consort.host.wire.FrameKind} first, then {@link org.consort.host.wire.Entries}.
 */
@NullMarked
package org.consort.host.wire;

import org.jspecify.annotations.NullMarked;
