/**
 * What a member knows of its group: the position in the log, the view, the stack, and the former members that may still
 * have its state.
 *
 * <p>Read {@link org.consort.host.kernel.state.GroupState} first.
 */
@NullMarked
package org.consort.host.kernel.state;

import org.jspecify.annotations.NullMarked;
