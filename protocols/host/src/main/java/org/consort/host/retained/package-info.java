/**
 * The copy of a group's state that a node keeps from one incarnation of its member to the next. A node that rejoins
 * continues from this copy, and so may a node that recovers from its log. If the group lacks some of the copy's
 * entries, the copy is saved in a rescue file.
 *
 * <p>Read {@link org.consort.host.retained.RetainedState} first.
 */
@NullMarked
package org.consort.host.retained;

import org.jspecify.annotations.NullMarked;
