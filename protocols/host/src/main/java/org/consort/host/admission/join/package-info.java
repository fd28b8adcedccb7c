/**
 * How a node joins a running group: the joiner, its sponsor, the rules for admission, and the state transfer.
 *
 * <p>Read {@link org.consort.host.admission.join.Joiner} first.
 */
@NullMarked
package org.consort.host.admission.join;

import org.jspecify.annotations.NullMarked;
