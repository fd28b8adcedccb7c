/**
 * The byte layouts of the host's frames and log entries, and their validation. These classes keep no state.
 *
 * <p>Read {@link org.consort.host.base.wire.FrameKind} first, then {@link org.consort.host.base.wire.Entries}.
 */
@NullMarked
package org.consort.host.base.wire;

import org.jspecify.annotations.NullMarked;
