/**
 * Finds out which nodes may still have a copy of the state of an in-memory group, so that the group can continue from
 * the copies that remain.
 *
 * <p>Read {@link org.consort.host.admission.copies.RemainingCopies} first.
 */
@NullMarked
package org.consort.host.admission.copies;

import org.jspecify.annotations.NullMarked;
